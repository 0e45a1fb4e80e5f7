import type { FoundPackage } from './package-list.js'

/** Fields of a text like an e-mail's head. Continued lines are dropped. */
function fieldsOf(text: string): Map<string, string> {
  const pairs = text.split(/\r?\n/).flatMap((line): [string, string][] => {
    const [, name = '', value = ''] = /^([A-Za-z-]+):\s*(.*)$/.exec(line) ?? []
    return name === '' ? [] : [[name.toLowerCase(), value.trim()]]
  })
  // The first one counts, because a description may look like fields.
  return new Map(pairs.reverse())
}

export function readDpkg(text: string): FoundPackage[] {
  return text.split(/\n\n+/).flatMap((paragraph) => {
    const fields = fieldsOf(paragraph)
    // dpkg also lists removed packages whose configuration files are still there.
    if (/ (config-files|not-installed)$/.test(fields.get('status') ?? '')) return []
    const [name = '', version = ''] = [fields.get('package'), fields.get('version')]
    // The source's version is there only if it differs: `openssl (3.0.11-1)`.
    const [, source = name, sourceVersion = version] = /^(\S+)(?: \((.*)\))?$/.exec(fields.get('source') ?? '') ?? []
    return [{ type: 'deb', name, version, ...sourceOf({ name, version }, source, sourceVersion) }]
  })
}

function sourceOf(own: Pick<FoundPackage, 'name' | 'version'>, name: string, version: string): Partial<FoundPackage> {
  return name === own.name && version === own.version ? {} : { source: { name, version } }
}

export function readApk(text: string): FoundPackage[] {
  return text.split(/\n\n+/).map((paragraph) => {
    const field = (key: string): string => new RegExp(`^${key}:(.*)$`, 'm').exec(paragraph)?.[1] ?? ''
    const [name, version, license, origin] = [field('P'), field('V'), field('L'), field('o')]
    return {
      type: 'apk',
      name,
      version,
      ...(license !== '' && { license }),
      ...sourceOf({ name, version }, origin || name, version),
    }
  })
}

/**
 * With `publishedOnly`, leaves out a private package, whose name may belong to a stranger's package in the registry.
 */
export function readNpm(text: string, publishedOnly = false): FoundPackage[] {
  try {
    const { name, version, license, private: isPrivate } = JSON.parse(text) as Record<string, unknown>
    if (publishedOnly && isPrivate) return []
    if (typeof name !== 'string' || typeof version !== 'string') return []
    return [{ type: 'npm', name, version, ...(typeof license === 'string' && { license }) }]
  } catch {
    // Test data of packages may have broken files.
    return []
  }
}

export function readPython(text: string): FoundPackage[] {
  const fields = fieldsOf(text.split(/\r?\n\r?\n/, 1)[0] ?? '')
  const name = normalizePythonName(fields.get('name') ?? '')
  return [{ type: 'pypi', name, version: fields.get('version') ?? '' }]
}

/** The one spelling of a name on PyPI (PEP 503). */
export const normalizePythonName = (name: string): string => name.toLowerCase().replace(/[-_.]+/g, '-')
