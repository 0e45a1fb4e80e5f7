import { setMaxListeners } from 'node:events'
import { invalid, messageOf } from '#base/errors.js'
import { own } from '#base/own.js'
import { Semaphore } from '#base/semaphore.js'
import type { AppliedChange, ChangeRequest, FirstTask, PlannedChange } from '#model/stacks/change-plan.js'
import {
  complete,
  count,
  fieldReader,
  flag,
  listOf,
  mapOf,
  maybe,
  orNull,
  shape,
  text,
  type Check,
} from '#model/schema/json-check.js'
import { configSpec, secretSpec } from '#model/secret.js'
import { checkServiceCount, stackLabel } from '#model/stacks/stack.js'
import { parseLifetime } from '#model/stacks/stack-lifetime.js'
import { decodeReading, type FileReadingJson } from '#model/stacks/file-reading.js'
import { originLengthMax, type StackOrigin, type StackOriginJson } from '#model/stacks/stack-origin.js'
import { withWrittenLabels } from '#model/settings/keyed-labels.js'
import { withNotedFacts } from '#model/services/service-defaults.js'
import { coversStack } from '#model/access/user.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { NetworkCreateBody } from '../networks/backend.js'
import { decodeNetworkSpec } from '../networks/encode.js'
import { checkClusterNetwork, checkNetworkName } from '../networks/new-network.js'
import { createBody } from '../networks/shape.js'
import { rawAuthHeader, withAuth } from '../registry-auth.js'
import { completeSpec, type CompletionDeps } from '../services/completed-spec.js'
import { decodeServiceSpec } from '../services/empty-objects.js'
import { stackInputs } from './inputs.js'
import { findLostImages } from './revision-images.js'

export type RequestDeps = Pick<ApiDeps, 'swarm' | 'networks'> & CompletionDeps

/** Completing a spec may ask other nodes, which take only so many questions at once. */
const completedAtOnce = 16

type SentChanges = Omit<ChangeRequest, 'networks'> & {
  networks: NetworkCreateBody[]
  restartedServices: string[]
}

const firstTaskJson = complete<{
  Service: string
  Slot: number
  NodeID: string
  IsComplete: boolean
  Hostname?: string
}>({
  Service: text,
  Slot: count,
  NodeID: text,
  IsComplete: flag,
  Hostname: maybe(text),
})

const firstTask: Check<FirstTask> = (value, path) => {
  const { Service: service, Slot: slot, NodeID: nodeId, IsComplete: isComplete, Hostname } = firstTaskJson(value, path)
  return { service, slot, nodeId, isComplete, ...(Hostname && { hostname: Hostname }) }
}

const originJson = complete<StackOriginJson>({ Machine: text, Directory: text, Repository: text })

const stackOrigin: Check<StackOrigin> = (value, path) => {
  const { Machine, Directory, Repository } = originJson(value, path)
  const shorten = (field: string): string => firstLineOf(field, originLengthMax)
  return { machine: shorten(Machine), directory: shorten(Directory), repository: shorten(Repository) }
}

const readingJson = complete<FileReadingJson>({
  Variables: listOf(text),
  ToleratedKeys: listOf(text),
  Warnings: maybe(listOf(text)),
})

const fileJson = shape<{ InactiveServices?: string[]; ExposedServices?: string[]; CreatablePaths?: string[] }>({
  InactiveServices: listOf(text),
  ExposedServices: listOf(text),
  CreatablePaths: listOf(text),
})

const subjectLengthMax = 200
const filledVolumesMax = 100
const concernsMax = 1_000
const creatablePathsMax = 10_000

/** `RegistryAuth` has the credentials for services by their names, as `X-Registry-Auth` has them. */
export const sentChanges: Check<SentChanges> = (value, path) => {
  const given = fieldReader([
    'Secrets',
    'Configs',
    'Networks',
    'Services',
    'RemovedServices',
    'RolledBackServices',
    'RestartedServices',
    'RegistryAuth',
    'Stack',
    'Prune',
    'External',
    'Commit',
    'Subject',
    'RollbackTo',
    'Lifetime',
    'Defaults',
    'Stopped',
    'WrittenLabels',
    'File',
    'Origin',
    'Reading',
    'Inputs',
    'FirstTasks',
    'FilledVolumes',
    'Builds',
    'Concerns',
  ])(value, path)
  const read = <T, N>(name: string, check: Check<T>, absent: N): T | N =>
    orNull(check, absent)(given[name] ?? null, name)
  const list = <T>(name: string, item: Check<T>): T[] => read(name, listOf(item), [])
  const auth = read('RegistryAuth', mapOf(text), {})
  const stack = read('Stack', text, undefined)
  const commit = read('Commit', text, '')
  const subject = read('Subject', text, '')
  const rollbackTo = read('RollbackTo', count, undefined)
  const lifetime = read('Lifetime', text, undefined)
  const origin = read('Origin', stackOrigin, undefined)
  const reading = read('Reading', readingJson, undefined)
  const inputs = read('Inputs', stackInputs, undefined)
  const images = list('Builds', text)
  const filledVolumes = read('FilledVolumes', mapOf(text), {})
  if (Object.keys(filledVolumes).length > filledVolumesMax)
    throw invalid(`FilledVolumes may name up to ${filledVolumesMax} volumes`)
  const concerns = list('Concerns', text)
  if (concerns.length > concernsMax) throw invalid(`Concerns may have up to ${concernsMax} texts`)
  const firstTasks = list('FirstTasks', firstTask)
  const file = read('File', fileJson, undefined)
  const written = read('WrittenLabels', mapOf(mapOf(text)), {})
  const exposed = new Set(file?.ExposedServices)
  checkServiceCount(file?.InactiveServices?.length ?? 0)
  const creatable = file?.CreatablePaths
  if (creatable && creatable.length > creatablePathsMax)
    throw invalid(`CreatablePaths may name up to ${creatablePathsMax} paths`)
  return {
    secrets: list('Secrets', secretSpec.fromJson),
    configs: list('Configs', configSpec.fromJson),
    networks: list('Networks', createBody),
    services: list('Services', decodeServiceSpec)
      .map((spec) => (file ? withNotedFacts(spec, { isExposed: exposed.has(spec.name) }) : spec))
      .map((spec) => withWrittenLabels(spec, own(written, spec.name) ?? {}))
      .map((spec) => withAuth(spec, rawAuthHeader({ 'x-registry-auth': own(auth, spec.name) }))),
    removedServices: list('RemovedServices', text),
    rolledBackServices: list('RolledBackServices', text),
    restartedServices: list('RestartedServices', text),
    ...(stack !== undefined && { stack }),
    prune: read('Prune', flag, false),
    external: list('External', text),
    ...(commit !== '' && { commit }),
    ...(commit !== '' && subject !== '' && { subject: firstLineOf(subject, subjectLengthMax) }),
    ...(rollbackTo !== undefined && { rollbackTo }),
    ...(lifetime !== undefined && { lifetime: parseLifetime(lifetime) }),
    ...(read('Defaults', flag, false) && { defaults: true }),
    ...(read('Stopped', flag, false) && { stopped: true }),
    ...(origin && { origin }),
    ...(reading && { reading: decodeReading(reading) }),
    ...(inputs && { inputs }),
    ...(file && {
      file: { inactiveServices: file.InactiveServices ?? [], ...(creatable && { hostPaths: { creatable } }) },
    }),
    ...(firstTasks.length > 0 && { firstTasks }),
    ...(Object.keys(filledVolumes).length > 0 && { filledVolumes }),
    ...(images.length > 0 && { builds: { images } }),
    ...(concerns.length > 0 && { project: { concerns } }),
  }
}

/** The managers store the line. The copy through UTF-8 replaces half a surrogate pair. */
function firstLineOf(lines: string, lengthMax: number): string {
  return Buffer.from(lines.slice(0, lengthMax).replace(/\n.*/s, '')).toString()
}

interface CompletedRequest {
  request: ChangeRequest
  /** This host's reasons against it. */
  errors: string[]
  /** Adds what the completion of a service's spec has to say. */
  withWarnings: <T extends PlannedChange | AppliedChange>(change: T) => T
}

/** Does for each object what this daemon does before it sends a single one to the managers. */
export async function completeRequest(
  deps: RequestDeps,
  { restartedServices, ...sent }: SentChanges,
  { signal, rights }: Pick<Exchange, 'signal' | 'rights'>,
  { isPlan = false } = {},
): Promise<CompletedRequest> {
  const { stack, rollbackTo } = sent
  const lostImages =
    stack !== undefined && rollbackTo !== undefined && coversStack(rights, stack)
      ? await findLostImages(deps, stack, rollbackTo)
      : []
  const [services, errors] = await Promise.all([
    deps.swarm.control().listServices(),
    findNetworkErrors(deps, sent.networks),
  ])
  // The leader refuses the others. Until then, their images and registry logins must not be used.
  const allowed = services.filter(({ spec }) => coversStack(rights, spec.labels[stackLabel]))
  const stored = new Map(allowed.map((service) => [service.spec.name, service]))
  const hasDefaults =
    sent.defaults === true ||
    sent.file !== undefined ||
    allowed.some(({ spec }) => spec.defaults && spec.labels[stackLabel] === stack)
  // Each service that waits for its turn listens.
  setMaxListeners(0, signal)
  const turns = new Semaphore(completedAtOnce)
  const completed = await Promise.all(
    sent.services.map((spec) => {
      const intent = {
        wasLookedUp: false,
        isPlan,
        isRollback: sent.rolledBackServices?.includes(spec.name) ?? false,
        keepsImage: restartedServices.includes(spec.name),
        ...(stack !== undefined && { hasDefaults }),
      }
      return turns.run(
        () => completeSpec(deps, spec, stored.get(spec.name), intent, sent.firstTasks !== undefined),
        signal,
      )
    }),
  )
  const warningsOf = new Map(completed.map(({ spec, warnings }) => [spec.name, warnings]))
  return {
    request: { ...sent, networks: sent.networks.map(decodeNetworkSpec), services: completed.map(({ spec }) => spec) },
    errors: [...errors, ...lostImages],
    withWarnings: (change) =>
      change.kind === 'service'
        ? { ...change, warnings: [...(warningsOf.get(change.name) ?? []), ...change.warnings] }
        : change,
  }
}

async function findNetworkErrors({ swarm, networks }: RequestDeps, bodies: NetworkCreateBody[]): Promise<string[]> {
  if (bodies.length === 0) return []
  const present = new Set((await swarm.control().listNetworks()).map(({ spec }) => spec.name))
  const errors: string[] = []
  for (const body of bodies) {
    const name = body.Name ?? ''
    if (present.has(name)) continue
    try {
      checkNetworkName(name)
      await checkClusterNetwork(networks, body)
    } catch (thrown) {
      errors.push(`network ${name}: ${messageOf(thrown)}`)
    }
  }
  return errors
}
