import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { cpSync, existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, stretchByLoad } from '../eventually.js'
import { skipWithout } from '../skip.js'
import type { NetworkHost } from './network-host.js'

/** The machine's own configuration of the bus would start its polkitd for each of firewalld's calls. */
const describeBus = (path: string): string => `<busconfig>
  <listen>unix:path=${path}</listen>
  <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
</busconfig>`

/** Runs the real firewalld on the host during `work`, with a message bus and a permanent configuration of its own. */
export async function withFirewalld(test: Mocha.Context, host: NetworkHost, work: () => Promise<void>): Promise<void> {
  if (!existsSync('/usr/sbin/firewalld')) skipWithout(test, 'firewalld', 'install it')
  test.timeout(stretchByLoad(120_000))
  const [bus, config] = [join(host.folder, 'bus'), join(host.folder, 'firewalld')]
  cpSync('/etc/firewalld', config, { recursive: true })
  process.env['DBUS_SYSTEM_BUS_ADDRESS'] = `unix:path=${bus}`
  const children: ChildProcess[] = []
  const run = (...command: string[]): number =>
    children.push(spawn('nsenter', [`--net=${host.host}`, ...command], { stdio: 'ignore', cwd: host.folder }))
  try {
    writeFileSync(`${bus}.conf`, describeBus(bus))
    run('dbus-daemon', `--config-file=${bus}.conf`, '--nofork', '--nopidfile')
    await eventually('the bus is there', () => existsSync(bus))
    run('firewalld', '--nofork', '--nopid', '--system-config', config)
    await eventually(
      'firewalld runs',
      () => spawnSync('nsenter', [`--net=${host.host}`, 'firewall-cmd', '--state'], { stdio: 'ignore' }).status === 0,
      { timeoutMs: 60_000, everyMs: 500 },
    )
    await work()
  } finally {
    for (const child of children) child.kill('SIGKILL')
    delete process.env['DBUS_SYSTEM_BUS_ADDRESS']
  }
}
