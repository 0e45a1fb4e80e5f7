import { lstatSync, readlinkSync, rmSync, symlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { defaultUserPaths } from './user-paths.js'

/** Where programs look for an ordinary user's Docker. Undefined unless the API has its default socket. */
function dockerSocket(hosts: readonly string[], env: NodeJS.ProcessEnv): { path: string; target: string } | undefined {
  const [usual = ''] = defaultUserPaths(env).host ?? []
  if (!hosts.includes(usual)) return undefined
  const own = usual.slice('unix://'.length)
  return { path: join(dirname(own), 'docker.sock'), target: basename(own) }
}

/** Makes the API available at Docker's path too, unless something is there, such as the socket of Docker itself. */
export function linkDockerSocket(hosts: readonly string[], env: NodeJS.ProcessEnv): void {
  const link = dockerSocket(hosts, env)
  if (link && !lstatSync(link.path, { throwIfNoEntry: false })) symlinkSync(link.target, link.path)
}

export function unlinkDockerSocket(hosts: readonly string[], env: NodeJS.ProcessEnv): void {
  const link = dockerSocket(hosts, env)
  if (!link || !lstatSync(link.path, { throwIfNoEntry: false })?.isSymbolicLink()) return
  if (readlinkSync(link.path) === link.target) rmSync(link.path)
}
