import { statSync } from 'node:fs'
import { must } from '#base/assert.js'
import type { LabHost } from '../../lab/lab-host.js'
import { signal } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { keptFile, type Facts, type Observation } from './compare.js'
import type { DraftService } from './draft.js'
import { writesJournal } from './features/lifecycle.js'
import type { Hosts } from './hosts.js'
import type { JournalEntry } from './outside.js'
import type { Project } from './project.js'
import { askProbe } from './report.js'
import type { Replica, Side } from './sides.js'

const namespaces = ['net', 'pid', 'ipc', 'uts', 'cgroup', 'user']
const pidOf = ({ container }: Replica): number =>
  must(container.State?.Pid || undefined, 'a running container has a process')
const namespaceOf = (pid: number, kind: string): number => statSync(`/proc/${pid}/ns/${kind}`).ino

/** Watches one project on one side through all its steps. */
export class Observer {
  private step = 0
  private journalStart = 0
  private replicas: Replica[] = []
  private readonly killed = new Set<number>()
  /** By replica, as of the last step and of this one. */
  private earlierHostNames = new Map<string, string>()
  private readonly hostNames = new Map<string, string>()

  constructor(
    private readonly hosts: Hosts,
    readonly side: Side,
    private readonly project: Project,
  ) {}

  /** Ends a step. What happens from now on counts for the next. */
  nextStep(): void {
    this.step++
    this.journalStart = this.hosts.journal.length
    this.earlierHostNames = new Map(this.hostNames)
  }

  /** Kills the main process of each container of these services, as the kernel does when memory runs out. */
  crash(services: readonly string[]): void {
    for (const pid of this.replicas.filter(({ service }) => services.includes(service)).map(pidOf)) {
      this.killed.add(pid)
      signal(pid, 'SIGKILL')
    }
  }

  /** Waits until nothing is starting or ending, and every probe has answered. */
  observe(): Promise<Observation> {
    const what = `the containers of ${this.side.name} have settled`
    return eventually(what, () => this.tryToObserve(), { timeoutMs: 25_000, everyMs: 1_000 })
  }

  private async tryToObserve(): Promise<Observation> {
    const replicas = await this.side.replicas(this.project)
    for (const replica of replicas) {
      const { Status: status, Health: health } = replica.container.State ?? {}
      if (status !== 'running' || this.killed.has(pidOf(replica)) || this.serviceOf(replica).isOneShot)
        throw new Error(`${replica.service} is ${status}, and that will not last`)
      if (health && health.Status !== 'healthy') throw new Error(`${replica.service} is ${health.Status}`)
    }
    const reports = await Promise.all(replicas.map((replica) => this.factsOf(replica, replicas)))
    this.replicas = replicas
    return new Map([...reports, ...this.readJournal()])
  }

  private serviceOf({ service }: Replica): DraftService {
    return must(
      this.project.services.find(({ name }) => name === service),
      `the project has the service ${service}`,
    )
  }

  private async factsOf(replica: Replica, all: readonly Replica[]): Promise<[string, Facts]> {
    const [service, who, pid] = [this.serviceOf(replica), `${replica.service}.${replica.number}`, pidOf(replica)]
    const mark = `mark-${this.step}-`
    const facts = await askProbe(pid, this.project, service, `${mark}${who}`)
    facts.set('runs', 'yes')
    // Chance decides whether another container has left its file of this step already.
    for (const name of facts.keys()) if (name.startsWith(keptFile) && name.includes(mark)) facts.delete(name)

    const hostName = facts.get('host name') ?? ''
    facts.delete('host name')
    this.hostNames.set(who, hostName)
    if (this.earlierHostNames.get(who) === hostName) facts.set('has the same host name', 'yes')
    if (facts.get('variable HOSTNAME') === `HOSTNAME=${hostName}`) facts.set('has its host name in HOSTNAME', 'yes')
    facts.delete('variable HOSTNAME')

    for (const kind of namespaces) {
      const own = namespaceOf(pid, kind)
      const isOfHost = own === this.namespaceOfHost(replica.host, kind)
      facts.set(`namespace ${kind}`, isOfHost ? "the host's" : "not the host's")
      for (const other of isOfHost ? [] : all)
        if (other.service !== service.name && namespaceOf(pidOf(other), kind) === own)
          facts.set(`shares ${kind} with ${other.service}`, 'yes')
    }
    for (const [name, read] of Object.entries(service.settings))
      facts.set(name, JSON.stringify(read(replica.container)))
    const { host } = this.side
    for (const port of service.published) {
      if (await answers(host, '127.0.0.1', port)) facts.set(`port ${port} answers on the host`, 'yes')
      // A port that is open to the world only under skep is a difference too.
      const isOpen = await answers(this.hosts.lab.outside, host.ipv4, port)
      if (isOpen || facts.has(`port ${port} answers on the host`))
        facts.set(`port ${port} from outside`, isOpen ? 'open' : 'closed')
    }
    return [who, facts]
  }

  /** skepd enters the networks of containers for moments, so its own tells nothing. */
  private namespaceOfHost(host: LabHost, kind: string): number {
    return kind === 'net' ? statSync(host.netns).ino : namespaceOf(this.hosts.daemonPid(host), kind)
  }

  private readJournal(): [string, Facts][] {
    const { docker, journal } = this.hosts
    const isOwn = ({ from, project }: JournalEntry): boolean =>
      project === this.project.name && (from === docker.ipv4) === (this.side.host === docker)
    const entries = journal.slice(this.journalStart).filter(isOwn)
    const find = (name: string, wanted: string): number =>
      entries.findIndex(({ service, event }) => service === name && event === wanted)
    const names = [...this.project.services.filter(writesJournal).map(({ name }) => name), 'unused']
    return names.map((name) => {
      const events = entries.flatMap(({ service, event }) => (service === name ? event : []))
      const facts: Facts = new Map(
        events.filter((event) => /^(runs|stops) /.test(event)).map((event) => [event, 'yes']),
      )
      facts.set('starts', String(events.filter((event) => event === 'starts').length))
      const awaited = this.project.services.find((one) => one.name === name)?.keys['depends_on'] ?? {}
      for (const [other, { condition }] of Object.entries(awaited as Record<string, { condition?: string }>)) {
        const isAwaited = this.step === 0 && condition !== undefined && condition !== 'service_started'
        const ready = find(other, 'is ready')
        if (isAwaited && ready >= 0 && ready < find(name, 'starts')) facts.set(`starts after ${other} is ready`, 'yes')
      }
      return [name, facts]
    })
  }
}

/** The probe's server has no page, so its answer is 404. */
function answers(from: LabHost, address: string, port: number): Promise<boolean> {
  return from.http(`http://${address}:${port}/`).then(
    ({ status }) => status === 404,
    () => false,
  )
}
