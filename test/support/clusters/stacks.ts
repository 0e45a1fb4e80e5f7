import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Scope } from '#base/scope.js'
import { allWell } from '../../lab/faults.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { joinSwarm } from '../../lab/swarm.js'
import { eventually, stretchByLoad } from '../eventually.js'
import { rebootingDaemon } from '../hosts/rebooting-hosts.js'
import { busyboxArchive } from '../images/busybox-image.js'
import { Application, createApplicationService } from './application.js'
import type { Program } from './program.js'

/** For whatever a cluster does by itself: an election, a replica's start, a whole update. */
export const settling = { timeoutMs: 240_000 }

/** Runs a command that may wait for a cluster. */
export const runSkep = (host: LabHost, args: readonly string[]): Promise<Outcome> =>
  host.runSkep(['-H', `unix://${host.socketPath}`, ...args], { timeoutMs: stretchByLoad(settling.timeoutMs) })

/** A swarm with the default heartbeat. The lab's fourth host has no daemon yet. */
export async function startThreeHosts(
  scope: Scope,
  { managers, hasOwnDisks = false, daemon = rebootingDaemon }: HostOptions,
): Promise<Lab> {
  const disks = Array.from({ length: hasOwnDisks ? 3 : 0 }, () => ({ fileSystem: 'ext4' }) as const)
  const lab = scope.use(await Lab.create({ hosts: 4, daemon, disks }))
  await Promise.all([1, 2, 3].map((n) => lab.host(n).startDaemon()))
  await lab.host(1).skep('swarm', 'init')
  for (const n of [2, 3]) await joinSwarm(lab.host(n), lab.host(1), n <= managers ? 'manager' : 'worker')
  await allWell(lab.host(1), settling.timeoutMs)
  return lab
}

interface HostOptions {
  managers: number
  hasOwnDisks?: boolean
  daemon?: readonly string[]
}

const directoryOf = (lab: Lab, { stack }: Program): string => join(lab.folder, stack)

/** Deploys the program's file through the first host, with `change` merged into each of its services. */
export function deployStack(lab: Lab, program: Program, flags: readonly string[], change = {}): Promise<Outcome> {
  const file = join(directoryOf(lab, program), 'compose.yml')
  // It is outside of the directory, which is the context of a build.
  const override = `${directoryOf(lab, program)}-change.yml`
  const services = Object.fromEntries(program.services.map((service) => [service, change]))
  writeFileSync(override, JSON.stringify({ services }))
  const common = ['--build', '--quiet', '-c', file, '-c', override]
  return runSkep(lab.host(1), ['stack', 'deploy', ...common, ...flags, program.stack])
}

export function assertSuccess({ code, stdout, stderr }: Outcome): void {
  if (code !== 0) throw new Error(`a command ended with ${code}:\n${stdout}${stderr}`)
}

/** Deploys the programs and the service `app`, and waits until each cluster is whole. */
export async function startClusters(lab: Lab, programs: readonly Program[]): Promise<void> {
  const manager = lab.host(1)
  const archive = join(lab.folder, 'programs.tar')
  const images = [...new Set(programs.map(({ makeImage }) => makeImage))].map((makeImage) => makeImage())
  writeFileSync(archive, await busyboxArchive([...images, { name: 'busybox', command: ['sh'] }]))
  assertSuccess(await runSkep(manager, ['load', '-q', '-i', archive]))
  for (const program of programs) {
    mkdirSync(directoryOf(lab, program))
    program.writeFiles(directoryOf(lab, program))
    for (const [name, input] of Object.entries(program.secrets ?? {}))
      await manager.runSkepOk(['-H', `unix://${manager.socketPath}`, 'secret', 'create', name, '-'], { input })
    assertSuccess(await deployStack(lab, program, ['--detach']))
  }
  await createApplicationService(
    manager,
    programs.map(({ stack }) => `${stack}_default`),
  )
  const form = async (program: Program): Promise<void> => {
    for (const words of program.firstCommands ?? [])
      await eventually(`"skep ${words.join(' ')}" succeeds`, () => manager.skep(...words), {
        ...settling,
        everyMs: 1_000,
      })
    await waitUntilFormed(lab, program)
  }
  await Promise.all(programs.map(form))
  // A rollback cannot return to a revision that was superseded before its verdict.
  for (const { stack } of programs) {
    const hasVerdict = async (): Promise<boolean> =>
      (await manager.skep('stack', 'history', '--format', '{{.Outcome}}', stack)) !== 'running'
    await eventually(`the deployment of ${stack} has ended`, hasVerdict, settling)
  }
}

export async function waitUntilFormed(lab: Lab, program: Program): Promise<void> {
  using application = new Application(lab, { timeoutMs: stretchByLoad(5_000) })
  const isWhole = async (): Promise<boolean> => {
    await program.initialize?.(application)
    await program.assertWhole(application)
    return true
  }
  await eventually(`${program.name} has formed`, isWhole, { ...settling, everyMs: 1_000 })
}
