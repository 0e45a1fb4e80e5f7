import { converged, nodes, startSwarm } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab, LabOptions } from '../../lab/lab.js'
import { eventually } from '../eventually.js'

const timeoutMs = 120_000

/** Three hosts with the default heartbeat, and a service `web` with a published port. */
export async function startWebSwarm(managers: number, options: Pick<LabOptions, 'daemon'> = {}): Promise<Lab> {
  const lab = await startSwarm({ hosts: 3, managers, heartbeat: '5s', flags: ['--log-level', 'info'], ...options })
  try {
    const first = lab.host(1)
    await first.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'web', '--replicas', '0'],
      ...['--stop-grace-period', '0s', '-p', '8080:80', 'web:1'],
    )
    await spreadWeb(first)
    return lab
  } catch (thrown) {
    await lab.close().catch(() => undefined)
    throw thrown
  }
}

/** Waits for all hosts, and gives each one a new task of `web`. */
export async function spreadWeb(manager: LabHost): Promise<void> {
  const isWhole = async (): Promise<boolean> =>
    (await nodes(manager)).every((node) => node.status.startsWith('Ready') && node.manager !== 'Unreachable')
  await eventually('all nodes are ready', isWhole, { timeoutMs })
  for (const replicas of [0, 3]) {
    await manager.docker('service', 'scale', '-d', `web=${replicas}`)
    await converged(manager, 'web', replicas, timeoutMs)
  }
}
