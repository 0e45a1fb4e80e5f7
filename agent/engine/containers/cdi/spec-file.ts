import { parseYamlDocuments } from '#base/yaml-documents.js'
import { isCdiKind, isCdiName } from '#model/containers/cdi-device-name.js'
import type { OciHook, OciHookName, OciIntelRdt } from '../../runtime/bundle/spec.js'

/**
 * A file of the Container Device Interface: a vendor's devices, and what a container needs for each. The format is that
 * of the interface's SPEC.md, versions 0.3.0 to 1.1.0.
 */
export interface CdiSpec {
  cdiVersion: string
  /** `vendor.com/class`. */
  kind: string
  annotations?: Record<string, string>
  devices: CdiDevice[]
  /** The changes to a container that uses any of the devices. */
  containerEdits?: ContainerEdits
}

export interface CdiDevice {
  name: string
  annotations?: Record<string, string>
  containerEdits: ContainerEdits
}

/** Additions to the OCI specification of a container. */
export interface ContainerEdits {
  env?: string[]
  deviceNodes?: CdiDeviceNode[]
  netDevices?: { hostInterfaceName: string; name: string }[]
  hooks?: CdiHook[]
  mounts?: CdiMount[]
  intelRdt?: OciIntelRdt
  additionalGids?: number[]
}

export interface CdiDeviceNode {
  /** The path in the container, and also on the host if `hostPath` is missing. */
  path: string
  hostPath?: string
  type?: string
  major?: number
  minor?: number
  fileMode?: number
  permissions?: string
  uid?: number
  gid?: number
}

export interface CdiMount {
  hostPath: string
  containerPath: string
  options?: string[]
  type?: string
}

export interface CdiHook extends OciHook {
  hookName: OciHookName
}

const hookNames: readonly string[] = [
  'prestart',
  'createRuntime',
  'createContainer',
  'startContainer',
  'poststart',
  'poststop',
] satisfies OciHookName[]

const versions = ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '1.0.0', '1.1.0']

type Check<T> = (value: unknown, path: string) => T

function refuse(path: string, expected: string): never {
  throw new Error(`${path} must be ${expected}`)
}

const text: Check<string> = (value, path) => (typeof value === 'string' ? value : refuse(path, 'a string'))
const fullText: Check<string> = (value, path) => text(value, path) || refuse(path, 'a string that is not empty')
const flag: Check<boolean> = (value, path) => (typeof value === 'boolean' ? value : refuse(path, 'true or false'))
const wholeNumber: Check<number> = (value, path) =>
  typeof value === 'number' && Number.isSafeInteger(value) ? value : refuse(path, 'a whole number')
const id: Check<number> = (value, path) => {
  const number = wholeNumber(value, path)
  return number >= 0 && number <= 0xffff_ffff ? number : refuse(path, 'between 0 and 4294967295')
}

function textMatching(fits: (value: string) => boolean, expected: string): Check<string> {
  return (value, path) => (fits(text(value, path)) ? (value as string) : refuse(path, expected))
}

function listOf<T>(item: Check<T>): Check<T[]> {
  return (value, path) =>
    Array.isArray(value) ? value.map((one, index) => item(one, `${path}[${index}]`)) : refuse(path, 'a list')
}

const texts = listOf(text)
const variables = listOf(textMatching((value) => value.indexOf('=') > 0, 'NAME=value'))

const annotations: Check<Record<string, string>> = (value, path) => {
  if (!isObject(value)) return refuse(path, 'an object')
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, text(one, `${path}.${key}`)]))
}

type Fields<T> = { [K in keyof T]-?: Check<NonNullable<T[K]>> }

/** An object with only these fields. An unknown field would request something that the container would not get. */
function shape<T extends object>(needed: readonly (keyof T & string)[], fields: Fields<T>): Check<T> {
  const checks = new Map<string, Check<unknown>>(Object.entries(fields))
  return (value, path) => {
    if (!isObject(value)) return refuse(path || 'the file', 'an object')
    const at = (name: string): string => (path === '' ? name : `${path}.${name}`)
    const given = Object.entries(value).filter(([, one]) => one !== null)
    const out = given.map(([name, one]) => {
      const check = checks.get(name)
      if (!check) throw new Error(`${at(name)} is not a field of this format`)
      return [name, check(one, at(name))] as const
    })
    const missing = needed.find((name) => !given.some(([one]) => one === name))
    if (missing !== undefined) throw new Error(`${at(missing)} is missing`)
    return Object.fromEntries(out) as T
  }
}

const containerEdits: Check<ContainerEdits> = shape<ContainerEdits>([], {
  env: variables,
  deviceNodes: listOf(
    shape<CdiDeviceNode>(['path'], {
      path: fullText,
      hostPath: text,
      type: textMatching((value) => /^[bcup]?$/.test(value), 'one of b, c, u, p'),
      major: wholeNumber,
      minor: wholeNumber,
      fileMode: wholeNumber,
      permissions: textMatching((value) => /^(none|[rwm]*)$/.test(value), 'some of the letters rwm, or none'),
      uid: id,
      gid: id,
    }),
  ),
  netDevices: listOf(
    shape<{ hostInterfaceName: string; name: string }>(['hostInterfaceName', 'name'], {
      hostInterfaceName: fullText,
      name: fullText,
    }),
  ),
  hooks: listOf(
    shape<CdiHook>(['hookName', 'path'], {
      hookName: textMatching(
        (value) => hookNames.includes(value),
        `one of ${hookNames.join(', ')}`,
      ) as Check<OciHookName>,
      path: fullText,
      args: texts,
      env: variables,
      timeout: wholeNumber,
    }),
  ),
  mounts: listOf(
    shape<CdiMount>(['hostPath', 'containerPath'], {
      hostPath: fullText,
      containerPath: fullText,
      options: texts,
      type: text,
    }),
  ),
  intelRdt: shape<OciIntelRdt>([], {
    closID: text,
    l3CacheSchema: text,
    memBwSchema: text,
    schemata: texts,
    enableMonitoring: flag,
  }),
  additionalGids: listOf(id),
})

const cdiSpec: Check<CdiSpec> = shape<CdiSpec>(['cdiVersion', 'kind', 'devices'], {
  cdiVersion: textMatching(
    (value) => versions.includes(withoutV(value)),
    `a version of the interface up to ${versions.at(-1)}`,
  ),
  kind: textMatching(isCdiKind, 'vendor.com/class'),
  annotations,
  devices: listOf(
    shape<CdiDevice>(['name', 'containerEdits'], {
      name: textMatching(isCdiName, 'a name of letters, digits and _ - . :'),
      annotations,
      containerEdits,
    }),
  ),
  containerEdits,
})

/** Parses a file, YAML or JSON. Throws an error that names the wrong field. */
export async function parseCdiSpec(content: string, format: 'json' | 'yaml'): Promise<CdiSpec> {
  const spec = cdiSpec(format === 'json' ? JSON.parse(content) : await parseYaml(content), '')
  if (spec.devices.length === 0) throw new Error('devices is empty')
  const needed = neededVersion(spec)
  if (versions.indexOf(needed) > versions.indexOf(withoutV(spec.cdiVersion)))
    throw new Error(`the spec version must be at least v${needed}`)
  const names = new Set<string>()
  for (const { name, containerEdits: edits } of spec.devices) {
    if (names.has(name)) throw new Error(`the device ${name} is described twice`)
    if (Object.values(edits).every((one) => Array.isArray(one) && one.length === 0))
      throw new Error(`the device ${name} has empty containerEdits`)
    names.add(name)
  }
  return spec
}

/** The package is large, and few hosts have such files. */
async function parseYaml(content: string): Promise<unknown> {
  const { documents } = parseYamlDocuments(await import('yaml'), 'YAML', content)
  if (documents.length > 1) throw new Error('the file has several YAML documents')
  return documents[0]?.toJS({ maxAliasCount: 100 }) ?? null
}

/** The version that introduced the newest feature in the file. */
function neededVersion({ kind, annotations: notes, devices, containerEdits: shared }: CdiSpec): string {
  const all = [shared ?? {}, ...devices.map((device) => device.containerEdits)]
  if (all.some((one) => one.netDevices?.length || one.intelRdt?.schemata || one.intelRdt?.enableMonitoring))
    return '1.1.0'
  if (all.some((one) => one.intelRdt || one.additionalGids?.length)) return '0.7.0'
  const annotated = [notes, ...devices.map((device) => device.annotations)].some(
    (one) => Object.keys(one ?? {}).length > 0,
  )
  if (annotated || kind.split('/')[1]?.includes('.')) return '0.6.0'
  if (devices.some(({ name }) => /^\d/.test(name)) || all.some((one) => one.deviceNodes?.some((node) => node.hostPath)))
    return '0.5.0'
  return all.some((one) => one.mounts?.some((mount) => mount.type)) ? '0.4.0' : '0.3.0'
}

function withoutV(version: string): string {
  return version.replace(/^v/, '')
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
