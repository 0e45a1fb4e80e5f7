/**
 * Five managers under kills, cuts, pauses and full disks, with a writer and a reader on each. No acknowledged write may
 * be lost, and no read may show the past. See `docs/internals/reliability.md`.
 *     npm run chaos -- [--minutes 10] [--seed N] [--hosts 5]
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { seededRng } from '#base/rng.js'
import { mount, unmountAll } from '#engine/kernel/mount.js'
import { allWell } from '../lab/faults.js'
import { converged } from '../lab/swarm.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { eventually } from '../support/eventually.js'
import { between, faults } from './faults.js'
import { Register } from './register.js'

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    hosts: { type: 'string', default: '5' },
  },
})
const seed = Number(values.seed)
const hosts = Number(values.hosts)
const endMs = performance.now() + Number(values.minutes) * 60_000
const rng = seededRng(seed)
const requestMs = 5_000
const replicas = 5

interface Config {
  ID: string
  Version: { Index: number }
  Spec: { Name: string; Labels: Record<string, string>; Data: string }
}

const problems: string[] = []
const counts = { acknowledged: 0, uncertain: 0, reads: 0 }
let lastWriteMs = performance.now()
let longestGapMs = 0
const faultCounts = new Map<string, number>()
let over = false

function report(problem: string): void {
  problems.push(problem)
  console.log(`VIOLATION: ${problem}`)
}

async function ask<T>(host: LabHost, method: string, path: string, body?: unknown): Promise<T | undefined> {
  try {
    const { status, body: text } = await host.api(method, `/v1.45${path}`, body, requestMs)
    if (status >= 300) return undefined
    return (text === '' ? {} : JSON.parse(text)) as T
  } catch {
    return undefined
  }
}

/** Writes new configs and counts its register up, both by the host's own manager. */
class Writer {
  readonly register = new Register()
  /** Names of configs whose creation was acknowledged. */
  readonly created: string[] = []
  id = ''
  private n = 0

  constructor(readonly host: LabHost) {}

  async run(): Promise<void> {
    while (!over) {
      const done = (await this.create()) && (await this.count())
      if (!done) {
        counts.uncertain++
        await wait(100)
      }
    }
  }

  private async create(): Promise<boolean> {
    const name = `${this.host.name}-${++this.n}`
    const answer = await ask<{ ID: string }>(this.host, 'POST', '/configs/create', { Name: name, Data: 'eA==' })
    if (!answer) return false
    this.created.push(name)
    this.acknowledge()
    return true
  }

  /** An update needs the version that it replaces, so a lost answer is followed by a read. */
  private async count(): Promise<boolean> {
    const current = await ask<Config>(this.host, 'GET', `/configs/${this.id}`)
    if (!current) return false
    const value = this.register.next()
    const spec = { ...current.Spec, Labels: { value: String(value) } }
    const path = `/configs/${this.id}/update?version=${current.Version.Index}`
    if (!(await ask(this.host, 'POST', path, spec))) return false
    this.register.confirm(value)
    this.acknowledge()
    return true
  }

  private acknowledge(): void {
    counts.acknowledged++
    const now = performance.now()
    longestGapMs = Math.max(longestGapMs, now - lastWriteMs)
    lastWriteMs = now
  }
}

/** Reads everybody's registers from one manager. */
async function read(host: LabHost, writers: readonly Writer[]): Promise<void> {
  while (!over) {
    for (const writer of writers) {
      const check = writer.register.read()
      const config = await ask<Config>(host, 'GET', `/configs/${writer.id}`)
      if (!config) continue
      counts.reads++
      const problem = check(Number(config.Spec.Labels['value']))
      if (problem !== undefined) report(`${host.name}: the register of ${writer.host.name} ${problem}`)
    }
    await wait(50)
  }
}

/** Hurts less than half of the managers at a time. */
async function hurt(lab: Lab): Promise<void> {
  const most = Math.ceil(hosts / 2) - 1
  while (performance.now() < endMs) {
    const left = [...lab.hosts]
    const victims = Array.from({ length: between(rng, 1, most + 1) }, () => {
      const [host] = left.splice(rng.below(left.length), 1)
      return { host: host as LabHost, fault: faults[rng.below(faults.length)] as (typeof faults)[number] }
    })
    const lastsMs = between(rng, 1_000, 12_000)
    const restMs = between(rng, 500, 6_000)
    for (const { fault } of victims) faultCounts.set(fault.name, (faultCounts.get(fault.name) ?? 0) + 1)
    const minutes = ((endMs - performance.now()) / 60_000).toFixed(1)
    console.log(`${minutes} min left: ${victims.map(({ host, fault }) => `${host.name} ${fault.name}`).join(', ')}`)
    await Promise.all(victims.map(async ({ host, fault }) => fault.begin(host)))
    await wait(lastsMs)
    await Promise.all(victims.map(async ({ host, fault }) => fault.end(host)))
    await wait(restMs)
  }
}

/** Everything that was acknowledged is on every manager. */
async function checkAll(lab: Lab, writers: readonly Writer[]): Promise<void> {
  for (const host of lab.hosts) {
    const list = await eventually(`${host.name} lists the configs`, () => ask<Config[]>(host, 'GET', '/configs'))
    const names = new Set(list.map(({ Spec: { Name: name } }) => name))
    for (const writer of writers) {
      const lost = writer.created.filter((name) => !names.has(name))
      if (lost.length > 0) report(`${host.name} lost ${lost.length} configs, for example ${lost[0] ?? ''}`)
    }
  }
}

async function main(): Promise<void> {
  console.log(`seed ${seed}, ${hosts} managers, ${values.minutes} minutes`)
  const lab = await Lab.create({ hosts })
  try {
    const archive = join(lab.folder, 'images.tar')
    writeFileSync(archive, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    for (const host of lab.hosts) {
      mkdirSync(host.dataRoot, { recursive: true })
      mount({ source: 'tmpfs', target: host.dataRoot, type: 'tmpfs', data: 'size=256m' })
    }
    await Promise.all(lab.hosts.map((host) => host.startDaemon()))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    const first = lab.host(1)
    await first.docker('swarm', 'init', '--dispatcher-heartbeat', '1s')
    const token = await first.docker('swarm', 'join-token', '-q', 'manager')
    for (const host of lab.hosts.slice(1)) await host.docker('swarm', 'join', '--token', token, `${first.ipv4}:2377`)
    await allWell(first, 60_000)
    const service = ['--name', 'web', '--replicas', String(replicas), '--stop-grace-period', '1s']
    await first.docker('service', 'create', '-d', '--no-resolve-image', ...service, 'busybox', 'sleep', '100000')
    await converged(first, 'web', replicas)

    const writers = lab.hosts.map((host) => new Writer(host))
    for (const writer of writers) {
      const spec = { Name: `register-${writer.host.name}`, Data: 'eA==', Labels: { value: '0' } }
      writer.id = (await ask<{ ID: string }>(first, 'POST', '/configs/create', spec))?.ID ?? ''
    }
    lastWriteMs = performance.now()
    const work = [...writers.map((writer) => writer.run()), ...lab.hosts.map((host) => read(host, writers))]
    try {
      await hurt(lab)
    } finally {
      over = true
      await Promise.all(work)
    }
    await allWell(first, 120_000)
    await checkAll(lab, writers)
    await converged(first, 'web', replicas, 120_000).catch((thrown: unknown) => report(String(thrown)))
  } finally {
    const roots = lab.hosts.map((host) => host.dataRoot)
    await Promise.all(lab.hosts.map((host) => host.stop().catch(() => host.kill9())))
    for (const root of roots) unmountAll(root)
    await lab.close()
  }
  const happened = [...faultCounts].map(([name, count]) => `${count} ${name}`).join(', ')
  console.log(`
faults                        ${happened}
acknowledged writes           ${counts.acknowledged}
writes without an answer      ${counts.uncertain}
reads checked                 ${counts.reads}
longest time without a write  ${(longestGapMs / 1000).toFixed(1)} s
violations                    ${problems.length}`)
  if (problems.length > 0) console.log(`\nagain: npm run chaos -- --seed ${seed}\n${problems.slice(0, 20).join('\n')}`)
  process.exitCode = problems.length > 0 ? 1 : 0
}

await main()
