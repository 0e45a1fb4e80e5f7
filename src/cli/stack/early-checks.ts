/* Values that the managers would refuse too. They know neither the file nor the key, and a request that is too large never reaches them. */
import { invalid } from '#base/errors.js'
import { mistakeAt, type KeyMistake } from '#compose/key-places.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { isImageReference } from '#model/images/image-reference.js'
import { parseConstraints } from '#model/services/constraint.js'
import { explainWrongValue } from '#model/settings/faults.js'
import { usesIn } from '#model/settings/settings.js'
import { memoryBytesMin, requestBytesMax, transactionBytesMax, variableBytesMax } from '#model/size-limits.js'
import { shortName } from '#model/stacks/stack.js'
import type { StackFile } from './load.js'
import type { StackData } from './networks-and-data.js'

const mebibyte = 1024 * 1024

/** Returns the spec, or throws `invalid`. No message has the actual size, because `Mistakes` compares them to find the key. */
export function checkSpec(key: string, spec: ServiceSpec): ServiceSpec {
  const {
    ContainerSpec: { Image: image = '', Env: variables = [], Mounts: mounts = [] } = {},
    Placement,
    Resources,
  } = spec.TaskTemplate ?? {}
  const long = variables.find((line) => Buffer.byteLength(line) >= variableBytesMax)
  if (long !== undefined)
    throw invalid(
      `the variable ${long.slice(0, 100).split('=', 1)[0]} is larger than ${variableBytesMax / 1024} KB, so no program can start with it: use a secret or a config`,
    )
  if (measureTexts(spec) > transactionBytesMax)
    throw invalid(
      `it is too large: a service may have ${transactionBytesMax / mebibyte} MB in all. Keep long texts in files of the project or the image`,
    )
  if (!isImageReference(image))
    throw mistakeAt(`services.${key}.image`, `${JSON.stringify(image.slice(0, 300))} is not a valid repository/tag`)
  parseConstraints(Placement?.Constraints ?? [])
  checkResources(Resources ?? {})
  for (const { Target: target = '' } of mounts) checkMountTarget(target)
  return spec
}

function checkResources({ Limits: limits, Reservations: reservations }: NonNullable<TaskSpec['Resources']>): void {
  const memory = { limit: limits?.MemoryBytes ?? 0, reservation: reservations?.MemoryBytes ?? 0 }
  for (const [name, bytes] of Object.entries(memory))
    if (bytes > 0 && bytes < memoryBytesMin)
      throw invalid(
        `the memory ${name} is ${bytes} bytes, and must be at least ${memoryBytesMin / mebibyte}MiB. Write it with a unit, such as 512m`,
      )
  const cpu = { limit: limits?.NanoCPUs ?? 0, reservation: reservations?.NanoCPUs ?? 0 }
  for (const [name, { limit, reservation }] of Object.entries({ memory, CPU: cpu }))
    if (limit > 0 && reservation > limit)
      throw invalid(`the ${name} reservation is more than the limit. Raise the limit, or reserve less`)
}

/** A template may expand to an absolute path. */
function checkMountTarget(target: string): void {
  if (target === '/') throw invalid('nothing can be mounted at "/" in the container')
  if (!target.startsWith('/') && !target.startsWith('{{'))
    throw invalid(`the path ${JSON.stringify(target.slice(0, 300))} in the container must begin with "/"`)
}

/** The wrong values of settings, such as a route. The managers only warn of one that its service has already. */
export function findWrongSettings(
  stack: string,
  file: StackFile,
  specs: readonly ServiceSpec[],
  present: readonly SwarmService[],
): KeyMistake[] {
  const listUses = ({ Labels: labels = {}, TaskTemplate: task }: ServiceSpec) =>
    usesIn([
      { on: 'service', labels },
      { on: 'container', labels: task?.ContainerSpec?.Labels ?? {} },
    ])
  return specs.flatMap((spec) => {
    const name = shortName(stack, spec.Name ?? '')
    const stored = listUses(present.find(({ Spec }) => Spec?.Name === spec.Name)?.Spec ?? {})
    return listUses(spec).flatMap((use) => {
      const { on, label, text, setting } = use
      // An empty value removes the setting.
      const reason = text === '' ? undefined : explainWrongValue(use)
      if (reason === undefined || stored.some((one) => one.label === label && one.text === text)) return []
      const hasKey = setting.composeKey !== undefined && setting.composeKey in (file.services[name] ?? {})
      const labels = on === 'service' ? 'deploy.labels' : 'labels'
      const key = `services.${name}.${hasKey ? setting.composeKey : `${labels}.${label}`}`
      return { key, message: `${key}: ${reason}` }
    })
  })
}

export function checkTotalSize(
  stack: string,
  specs: readonly ServiceSpec[],
  data: Record<'secrets' | 'configs', StackData>,
): void {
  const parts = [
    ...specs.map((spec) => [`services.${shortName(stack, spec.Name ?? '')}`, spec] as const),
    ...Object.entries(data).flatMap(([kind, { own, nameOf }]) => {
      const keys = new Map([...nameOf].map(([key, name]) => [name, key]))
      return own.map((one) => [`${kind}.${keys.get(one.Name ?? '')}`, one] as const)
    }),
  ]
  const sizes = parts.map(([key, value]) => ({ key, bytes: measureTexts(value) }))
  if (sizes.reduce((sum, { bytes }) => sum + bytes, 0) <= requestBytesMax) return
  const largest = sizes.reduce((one, other) => (other.bytes > one.bytes ? other : one))
  throw mistakeAt(
    largest.key,
    `this is the largest part of a stack that is too large: its services, secrets and configs may have ${requestBytesMax / mebibyte} MB in all. Keep large files in the project or the image`,
  )
}

/** Every encoding of the value is at least as large, so nothing is refused that the managers would take. */
function measureTexts(value: unknown): number {
  if (typeof value === 'string') return Buffer.byteLength(value)
  if (typeof value !== 'object' || value === null) return 0
  return Object.values(value).reduce<number>((sum, one) => sum + measureTexts(one), 0)
}
