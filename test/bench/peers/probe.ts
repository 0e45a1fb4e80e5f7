import { readdirSync, readFileSync } from 'node:fs'
import { isIPv4 } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Links } from '#engine/kernel/link.js'
import { inNetns } from '#engine/kernel/netns.js'
import { memoryOf, type Memory } from '../measured-engine.js'
import { stepTimeoutMs } from './api-client.js'
import type { Box } from './box.js'
import { replicaProcesses } from './images.js'

interface Process {
  /** In the box's namespace. */
  pid: number
  parent: number
  name: string
}

const pauseMinMs = 10
/** Longer pauses in a longer step keep the probe's CPU time low, and its error at this share of the step. */
const pauseShare = 0.02
/** A new container may drop the first packet, which would be sent again only after a second. */
const answerTimeoutMs = 250

/**
 * Finds the replicas among a box's processes, so that no system spends time on being watched. Each web server is asked
 * for its version until it first answers.
 */
export class Probe {
  /** The version of each server that was asked. Undefined until it has answered. */
  private readonly answers = new Map<number, string | undefined>()

  constructor(private readonly box: Box) {}

  /** The process ids of the web servers, without the children that they fork for requests. */
  listServers(): number[] {
    const all = this.listProcesses().filter(({ name }) => name === replicaProcesses.server)
    return all.filter(({ parent }) => !all.some(({ pid }) => pid === parent)).map(({ pid }) => pid)
  }

  /** Waits until exactly `count` servers run, all with this version. A server that was `killed` must be gone. */
  async waitFor(count: number, version: string, killed?: number): Promise<void> {
    const startMs = performance.now()
    for (;;) {
      const servers = this.listServers()
      for (const pid of servers) if (!this.answers.has(pid)) this.ask(pid)
      const right = servers.filter((pid) => pid !== killed && this.answers.get(pid) === version).length
      if (servers.length === count && right === count) return
      const waitedMs = performance.now() - startMs
      if (waitedMs > stepTimeoutMs)
        throw new Error(`${servers.length} replicas run and ${right} answer with ${version}, instead of ${count}`)
      await sleep(Math.max(pauseMinMs, waitedMs * pauseShare))
    }
  }

  /** The memory of all processes but the replicas. */
  measureMemory(): Memory {
    const pids = this.listProcesses()
      .filter(({ name }) => !Object.values(replicaProcesses).includes(name))
      .map(({ pid }) => pid)
    return memoryOf(pids, this.box.pathOf('/proc'))
  }

  /** All but the box's own shell. */
  private listProcesses(): Process[] {
    const pids = readdirSync(this.box.pathOf('/proc')).map(Number)
    return pids
      .filter((pid) => pid > 1)
      .flatMap((pid) => {
        const text = this.read(pid, 'stat')
        const nameEnd = text.lastIndexOf(')')
        const [state, parent] = text.slice(nameEnd + 2).split(' ', 2)
        const name = text.slice(text.indexOf('(') + 1, nameEnd)
        return text === '' || state === 'Z' ? [] : [{ pid, name, parent: Number(parent) }]
      })
  }

  private ask(pid: number): void {
    const address = this.findAddress(pid)
    if (address === undefined) return
    this.answers.set(pid, undefined)
    this.box.host.http(`http://${address}/`, { timeoutMs: answerTimeoutMs }).then(
      ({ body }) => this.answers.set(pid, body),
      () => this.answers.delete(pid),
    )
  }

  /** Undefined until its interface has one, and if the process has just ended. */
  private findAddress(pid: number): string | undefined {
    try {
      using links = inNetns(this.box.pathOf(`/proc/${pid}/ns/net`), () => Links.open())
      return links.addresses().find(({ address }) => isIPv4(address) && address !== '127.0.0.1')?.address
    } catch {
      return undefined
    }
  }

  /** Empty if the process has just ended. */
  private read(pid: number, file: string): string {
    try {
      return readFileSync(this.box.pathOf(`/proc/${pid}/${file}`), 'utf8')
    } catch {
      return ''
    }
  }
}
