import { withTimeout } from '#base/clock.js'
import type { MountSpec } from '#model/container-spec.js'
import { deepEqual } from '#model/equality.js'
import type { ServiceSpec } from '#model/service.js'
import type { ApiDeps } from '../backends.js'

/** A warning is not worth waiting for a volume plugin that is silent. */
const lookUpTimeoutMs = 1_000

/**
 * A node takes the volume that it has by a name, whatever options a mount gives. Warns of the volumes that exist with
 * other options than the spec's: those that the `stored` spec has had created, and those of this node.
 */
export async function volumeOptionWarnings(
  { volumes, clock }: Pick<ApiDeps, 'volumes' | 'clock'>,
  spec: ServiceSpec,
  stored?: ServiceSpec,
): Promise<string[]> {
  const before = driversOf(stored)
  const warnings: string[] = []
  for (const [name, wanted] of driversOf(spec)) {
    let present = before.get(name)
    if (!present && !deepEqual(wanted, driverOf(undefined))) {
      const lookUp = withTimeout(clock, lookUpTimeoutMs, volumes.inspect(name), () => new Error('no answer'))
      const found = await lookUp.catch(() => undefined)
      present = found && driverOf({ name: found.Driver ?? '', options: found.Options ?? {} })
    }
    if (present && !deepEqual(present, wanted))
      warnings.push(
        `the volume ${name} keeps its driver and options on each node that has it already, so tasks of ${spec.name} do not get the new ones there: give the volume a new name, or remove it on those nodes`,
      )
  }
  return warnings
}

type Driver = NonNullable<NonNullable<MountSpec['volume']>['driver']>

/** The drivers of the spec's named volumes. */
function driversOf(spec: ServiceSpec | undefined): Map<string, Driver> {
  const named = (spec?.task.container?.mounts ?? []).filter(({ type, source }) => type === 'volume' && source !== '')
  return new Map(named.map(({ source, volume }) => [source, driverOf(volume?.driver)]))
}

function driverOf(driver: Driver | undefined): Driver {
  return { name: driver?.name.replace(/:latest$/, '') || 'local', options: driver?.options ?? {} }
}
