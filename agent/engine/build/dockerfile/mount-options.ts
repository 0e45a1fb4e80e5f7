import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import { parseBool, parseBytes } from '#base/values.js'

/** A parsed `RUN --mount`. Sizes are in bytes. */
export interface RunMount {
  type: 'bind' | 'cache' | 'tmpfs' | 'secret' | 'ssh'
  /** Absolute in the container. '' if the type has a default. */
  target: string
  source: string
  /** The stage, image or named context that contains `source`. */
  from?: string
  id: string
  readOnly: boolean
  sharing: 'shared' | 'private' | 'locked'
  uid: number
  gid: number
  mode?: number
  required: boolean
  /** The environment variable for a secret. */
  env?: string
  sizeBytes?: number
}

const types = ['bind', 'cache', 'tmpfs', 'secret', 'ssh'] as const
/** The options of each type besides `type` (Dockerfile reference, "RUN --mount"). */
const keysOf: Record<RunMount['type'], readonly string[]> = {
  bind: ['target', 'source', 'from', 'readonly', 'readwrite'],
  cache: ['target', 'id', 'readonly', 'readwrite', 'sharing', 'from', 'source', 'mode', 'uid', 'gid'],
  tmpfs: ['target', 'size'],
  secret: ['id', 'target', 'required', 'mode', 'uid', 'gid', 'env'],
  ssh: ['id', 'target', 'required', 'mode', 'uid', 'gid'],
}
const aliases: Record<string, string> = {
  dst: 'target',
  destination: 'target',
  src: 'source',
  ro: 'readonly',
  rw: 'readwrite',
}
const secretsFolder = '/run/secrets'
export const sshTarget = '/run/buildkit/ssh_agent.'

/**
 * Parses the value of `--mount`. `expand` replaces variables, and relative targets start at `workingFolder`. Throws
 * `invalid`.
 */
export function parseRunMount(text: string, expand: (value: string) => string, workingFolder: string): RunMount {
  const fields = fieldsOf(text)
  const type = types.find((one) => one === (fields.get('type') ?? 'bind').toLowerCase())
  if (!type) throw invalid(`unsupported mount type ${JSON.stringify(fields.get('type'))}; use ${types.join(', ')}`)
  for (const key of fields.keys())
    if (key !== 'type' && !keysOf[type].includes(key))
      throw invalid(`unexpected key '${key}' for mount type '${type}' in '${text}'`)
  const value = (key: string): string | undefined => {
    const given = fields.get(key)
    return given === undefined ? undefined : expand(given)
  }
  // As in BuildKit, files are mounted in the working directory if no target is given.
  const target = toAbsolutePath(value('target') ?? (type === 'bind' ? '.' : ''), workingFolder)
  const from = value('from')
  const size = value('size')
  const env = value('env')
  const sharing = value('sharing') ?? 'shared'
  if (sharing !== 'shared' && sharing !== 'private' && sharing !== 'locked')
    throw invalid(`unsupported sharing value ${JSON.stringify(sharing)}; use shared, private or locked`)
  if (target === '' && type !== 'secret' && type !== 'ssh')
    throw invalid(`target mount point is required for mount type '${type}'`)
  if (target === '/') throw invalid(`invalid mount target "/" in '${text}'`)
  const readOnly = fields.has('readonly')
    ? flag(fields, 'readonly')
    : !(fields.has('readwrite') && flag(fields, 'readwrite'))
  const id = value('id') ?? (type === 'ssh' ? 'default' : type === 'cache' ? target : (target.split('/').at(-1) ?? ''))
  if (type === 'secret' && id === '') throw invalid('secret mounts require an id or a target')
  const mode = value('mode')
  if (mode !== undefined && !/^[0-7]{1,4}$/.test(mode))
    throw invalid(`invalid value '${mode}' for mode: octal digits expected`)
  return {
    type,
    sharing,
    id,
    source: value('source') ?? '',
    target: target === '' && type === 'secret' && env === undefined ? `${secretsFolder}/${id}` : target,
    readOnly:
      type === 'bind' ? readOnly : type === 'cache' ? fields.has('readonly') && flag(fields, 'readonly') : false,
    uid: parseWholeNumber(value('uid'), 'uid'),
    gid: parseWholeNumber(value('gid'), 'gid'),
    required: fields.has('required') && flag(fields, 'required'),
    ...(from !== undefined && { from }),
    ...(mode !== undefined && { mode: parseInt(mode, 8) }),
    ...(env !== undefined && { env: variable(env) }),
    ...(size !== undefined && { sizeBytes: bytes(size) }),
  }
}

/** The stage in a mount, to find out what a build needs. Mistakes are reported later. */
export function mountSource(text: string): string | undefined {
  return /(?:^|,)\s*"?from=([^,"]*)/i.exec(text)?.[1]
}

function fieldsOf(text: string): Map<string, string> {
  const fields = new Map<string, string>()
  for (const field of text.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/)) {
    const plain = field.trim().replace(/^"(.*)"$/, '$1')
    const equals = plain.indexOf('=')
    const name = (equals < 0 ? plain : plain.slice(0, equals)).toLowerCase()
    const key = aliases[name] ?? name
    if (!['type', ...Object.values(keysOf).flat()].includes(key)) throw invalid(`unexpected key '${name}' in '${text}'`)
    if (equals < 0 && key !== 'readonly' && key !== 'readwrite' && key !== 'required')
      throw invalid(`invalid field '${plain}' must be a key=value pair`)
    fields.set(key, equals < 0 ? 'true' : plain.slice(equals + 1))
  }
  return fields
}

function flag(fields: ReadonlyMap<string, string>, key: string): boolean {
  const value = fields.get(key) ?? ''
  const given = parseBool(value)
  if (given === undefined) throw invalid(`invalid value for ${key}: ${value}: true or false expected`)
  return given
}

function toAbsolutePath(path: string, workingFolder: string): string {
  return path === '' ? '' : posix.resolve('/', workingFolder, path)
}

function parseWholeNumber(text: string | undefined, key: string): number {
  if (text === undefined) return 0
  if (!/^\d{1,10}$/.test(text)) throw invalid(`invalid value '${text}' for ${key}: a number expected`)
  return Number(text)
}

function variable(name: string): string {
  if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name))
    throw invalid(`invalid value '${name}' for env: the name of a variable expected`)
  return name
}

function bytes(text: string): number {
  const size = parseBytes(text)
  if (size === undefined) throw invalid(`invalid value '${text}' for size`)
  return size
}

/** The ids of the secrets among mounts, each once. */
export function secretIds(mounts: readonly string[]): string[] {
  const ids = mounts.map(fieldsOf).flatMap((fields) => {
    if (fields.get('type') !== 'secret') return []
    return fields.get('id') ?? posix.basename(fields.get('target') ?? '')
  })
  return [...new Set(ids)]
}
