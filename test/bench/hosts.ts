import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { currentRelease } from '#model/release.js'
import { Lab } from '../lab/lab.js'
import { SshHosts } from '../lab/ssh-hosts.js'
import { backupToolsFolder } from '../support/data/backup-tools.js'
import type { BenchContext } from './bench.js'
import { timed } from './move.js'
import type { Figure } from './report.js'

/** The lab's hosts share the CPUs and download nothing. This wait stands for the work that a real host does by itself. */
const installMs = 20_000

/** `node add` with three hosts beside that with one, through a real sshd and apt. Hosts in turn would take three times as long. */
export async function benchHosts(context: BenchContext, daemon: string): Promise<Figure[]> {
  const sshd = join(backupToolsFolder, 'sshd')
  if (!existsSync(sshd)) {
    context.say('hosts: skipped, because it needs sshd: install micromamba, and run scripts/setup.sh --bench')
    return []
  }
  const figures: Figure[] = []
  for (const waitMs of [0, installMs * context.scale]) {
    await using lab = await Lab.create({ hosts: 5 })
    using ssh = await SshHosts.create(lab, sshd)
    const file = await ssh.makePackage('skep.deb', currentRelease, [daemon])
    const skep = (...words: string[]): Promise<string> =>
      lab.outside.runOk('skep', [...words, '--package', file], { env: ssh.env, timeoutMs: 600_000 })
    await skep('swarm', 'init', 'ssh://host1')
    ssh.beforeRestart = () => pause(waitMs)
    const oneMs = await timed(() => skep('node', 'add', 'ssh://host2'))
    const threeMs = await timed(() => skep('node', 'add', 'ssh://host3', 'ssh://host4', 'ssh://host5'))
    const subject = waitMs === 0 ? 'node add' : `node add, each installation made ${waitMs / 1000} s longer`
    figures.push({
      bench: 'hosts',
      subject,
      figure: 'three hosts, beside one',
      unit: 'ms',
      skep: Math.round(threeMs),
      peer: Math.round(oneMs),
    })
  }
  return figures
}
