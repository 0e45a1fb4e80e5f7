import { spawnSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'

/** The HAProxys of later Debian releases, which `scripts/setup.sh --test` unpacks, with the versions known to pass. */
const testedVersions: Record<string, string> = { 'haproxy-3.0': '3.0.11', 'haproxy-newest': '3.2.26' }
export const otherHaproxys = Object.keys(testedVersions)

export const haproxyDirectory = (name: string): string => join(import.meta.dirname, '../../.cache', name)

/** Says why a suite runs only on request. Debian's mirrors keep no old versions, so the set-up cannot pin them. */
export function describeUntested(name: string): string | undefined {
  const tested = testedVersions[name]
  if (tested === undefined) return undefined
  const version = /version ([\d.]+)/.exec(
    String(spawnSync(join(haproxyDirectory(name), 'bin/haproxy'), ['-v']).stdout),
  )?.[1]
  if (version === undefined) return `${name} is missing: run scripts/setup.sh --test`
  if (version === tested) return undefined
  return `${name} is ${version}, not ${tested}: run "npm test -- ${name}", and update test/support/haproxy.ts`
}

/**
 * Copies an unpacked HAProxy into a lab's folder, because the proxy's user may not be able to enter the repository.
 * Returns the directory for PATH.
 */
export function copyHaproxy(name: string, folder: string): string {
  cpSync(haproxyDirectory(name), join(folder, name), { recursive: true, dereference: true })
  return join(folder, name, 'bin')
}
