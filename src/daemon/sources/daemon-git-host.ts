import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { ApiServer } from '#api/server.js'
import type { Logger } from '#base/log.js'
import type { GitHost } from '#manager/sources/git-host.js'
import { removeTree } from '#sys/remove-tree.js'
import type { SandboxedGitHostDeps } from './sandboxed-git-host.js'

interface DaemonGitHostDeps extends Pick<SandboxedGitHostDeps, 'builds' | 'proxies' | 'clock' | 'ids'> {
  dataRoot: string
  execRoot: string
  log: Logger
}

/** Removes the checkouts that a crash has left. The code for following is loaded when a stack first needs it. */
export function daemonGitHost(deps: DaemonGitHostDeps): GitHost & { serveWith(server: ApiServer): void } {
  const [checkouts, sockets] = [join(deps.dataRoot, 'checkouts'), join(deps.execRoot, 'checkouts')]
  const cleaned = Promise.all([checkouts, sockets].map((path) => removeTree(path))).catch((err: unknown) =>
    deps.log.warn('cannot remove old checkouts of repositories', { err }),
  )
  let serveWith = (_server: ApiServer): void => undefined
  const server = new Promise<ApiServer>((resolve) => (serveWith = resolve))
  const load = async (): Promise<GitHost> => {
    await cleaned
    const { SandboxedGitHost } = await import('./sandboxed-git-host.js')
    const mountPoint = join(sockets, 'root')
    for (const path of [checkouts, mountPoint]) mkdirSync(path, { recursive: true, mode: 0o700 })
    return new SandboxedGitHost({ ...deps, checkouts, sockets, mountPoint, server })
  }
  return {
    serveWith,
    readBranchCommits: async (...question) => (await load()).readBranchCommits(...question),
    checkOut: async (...request) => (await load()).checkOut(...request),
  }
}
