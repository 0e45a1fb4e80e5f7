import { binarySize } from '#base/byte-size.js'
import { shortDuration } from '#base/human-duration.js'
import { joinWords } from '#base/words.js'
import { autoscaleOfSpec } from '#client/service-updates.js'
import { currentNameOf } from '#model/services/file-version.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { formatName } from '../format-name.js'
import { encodeRedacted } from './redact.js'

/** A field that differs. A side that lacks the field is absent. */
export interface SpecChange {
  field: string
  before?: string
  after?: string
}

const hidden = '(hidden)'
/** Levels of the spec whose names tell a reader nothing. */
const unnamedLevels = new Set(['TaskTemplate', 'ContainerSpec', 'Mode', 'Replicated', 'EndpointSpec', 'Skep'])
/** Objects whose keys are the user's. */
const recordFields = new Set(['Labels', 'Options', 'Sysctls'])
const durationField = /^(Delay|Monitor|Window|Timeout)$|Interval$|Period$/

/** The names of networks by their ids. */
type NetworkNames = ReadonlyMap<string, string>

/** `value` is compared, and `shown` stands for it. `shownIfAlike` tells two values apart that are shown alike. */
interface Field {
  value: string
  shown: string
  shownIfAlike?: string
}

/** The fields that differ. Secrets and the values of variables are compared, but shown as `(hidden)`. */
export function compareSpecs(
  before: ServiceSpec,
  after: ServiceSpec,
  networks: NetworkNames = new Map(),
): SpecChange[] {
  const [old, next] = [listFields(before, networks), listFields(after, networks)]
  // The leader sets the replicas of such a service, without an update.
  const ignored = autoscaleOfSpec(after) ? 'Replicas' : undefined
  return [...new Set([...next.keys(), ...old.keys()])].flatMap((field) => {
    const [a, b] = [old.get(field), next.get(field)]
    if (a?.value === b?.value || field === ignored) return []
    return {
      field,
      ...(a && { before: a.shown }),
      ...(b && { after: (a?.shown === b.shown && b.shownIfAlike) || b.shown }),
    }
  })
}

function listFields(spec: ServiceSpec, networks: NetworkNames): Map<string, Field> {
  const { Networks = [], ...task } = spec.TaskTemplate ?? {}
  const { Secrets = [], Configs = [], ...container } = task.ContainerSpec ?? {}
  const fields = new Map<string, Field>()
  const addLeaves = (object: object, keys: readonly string[]): void => {
    const shown = new Map(flatten(JSON.parse(encodeRedacted(object)), keys))
    for (const [field, value] of flatten(object, keys)) fields.set(field, { value, shown: shown.get(field) || hidden })
  }
  addLeaves({ ...spec, TaskTemplate: { ...task, ContainerSpec: container } }, [])
  // A spec refers to other objects by ids, in lists whose order means nothing. A reader knows their names.
  const files = [
    ...Secrets.map(({ SecretID: id, SecretName: name, File }) => ({ kind: 'Secret', id, name, File })),
    ...Configs.map(({ ConfigID: id, ConfigName: name, File }) => ({ kind: 'Config', id, name, File })),
  ]
  for (const { kind, id = '', name = '', File } of files) {
    const shown = currentNameOf(name)
    const { Name: path = shown, UID = '0', GID = '0', Mode = 0o444 } = File ?? {}
    fields.set(`${kind} ${path}`, { value: id, shown, shownIfAlike: `${shown}, with other content` })
    const access = `${UID}:${GID} ${Mode.toString(8)}`
    if (access !== '0:0 444') fields.set(`${kind} ${path} › Owner and mode`, { value: access, shown: access })
  }
  for (const { Target: id = '', ...settings } of Networks) {
    const field = `Network ${networks.get(id) ?? id}`
    fields.set(field, { value: id, shown: 'attached' })
    addLeaves(settings, [field])
  }
  return fields
}

/** The leaves as names and texts. `keys` lead to `value`. */
function* flatten(value: unknown, keys: readonly string[]): Generator<[string, string]> {
  const key = keys.at(-1) ?? ''
  // The platforms come with the image.
  if (value === null || value === undefined || value === '' || key === 'Platforms') return
  if (key === 'FixedImage') {
    const { Builds: builds = [] } = value as { Builds?: { ID: string }[] }
    const field = keys.includes('Mounts')
      ? nameField([...keys.slice(0, keys.indexOf('Mounts') + 2), 'Content'])
      : 'Build of the image'
    if (builds.length > 0) yield [field, builds.map(({ ID }) => formatValue(key, ID)).join(', ')]
  } else if (!Array.isArray(value)) {
    if (typeof value !== 'object') yield [nameField(keys), formatValue(key, value as string | number | boolean)]
    else for (const [name, inner] of Object.entries(value)) yield* flatten(inner, [...keys, name])
  } else if (key === 'Env') {
    for (const entry of value as string[]) {
      const [name = ''] = entry.split('=', 1)
      yield [`Variable ${name}`, entry.slice(name.length)]
    }
  } else if (value.every((item) => typeof item === 'string')) {
    if (value.length > 0) yield [nameField(keys), joinWords(value)]
  } else for (const [index, item] of value.entries()) yield* flatten(item, [...keys, String(index + 1)])
}

/** `Resources › Limits › Memory`. */
function nameField(keys: readonly string[]): string {
  return keys
    .flatMap((key, index) => {
      if (recordFields.has(keys[index - 1] ?? '') || key.startsWith('Network ')) return key
      if (key === 'Labels' && keys[index - 1] === 'ContainerSpec') return 'Container labels'
      if (key === 'NanoCPUs') return 'CPUs'
      if (key === 'MemoryBytes') return 'Memory'
      return unnamedLevels.has(key)
        ? []
        : key.replaceAll(/(?<=[a-z])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`)
    })
    .join(' › ')
}

function formatValue(key: string, value: string | number | boolean): string {
  if (typeof value !== 'number') return formatName(String(value))
  if (durationField.test(key)) return shortDuration(value)
  if (key.endsWith('Bytes')) return binarySize(value)
  return String(key === 'NanoCPUs' ? value / 1e9 : value)
}
