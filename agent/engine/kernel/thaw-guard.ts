import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { must } from '#base/assert.js'

/** Writing `value` to `file` thaws a cgroup. */
export interface ThawSwitch {
  file: string
  value: string
}

/** The signals are those that a service manager or terminal sends to all processes of the daemon. */
const script = `trap '' HUP INT TERM; read -r _ && exit; while [ $# -gt 0 ]; do echo "$2" >"$1"; shift 2; done`

/**
 * Starts a process that thaws cgroups if this process dies before it disposes of the result. Containers outlive the
 * daemon, and must not stay frozen until it is back.
 */
export async function startThawGuard(switches: readonly ThawSwitch[]): Promise<Disposable & { pid: number }> {
  const args = switches.flatMap(({ file, value }) => [file, value])
  const child = spawn('/bin/sh', ['-c', script, 'skep-thaw', ...args], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    cwd: '/',
    env: {},
  })
  await once(child, 'spawn')
  child.stdin.on('error', () => undefined)
  return { pid: must(child.pid, 'it has started'), [Symbol.dispose]: () => void child.stdin.end('\n') }
}
