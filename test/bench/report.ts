import { cpus, release, totalmem } from 'node:os'
import { readFileSync } from 'node:fs'
import Table from 'cli-table3'
import { getOrCreate } from '#base/get-or-create.js'
import { rounded } from './statistics.js'

/** One measurement of skep and, if there is one, of the peer in the same run. */
export interface Figure {
  /** The bench's name: `run`, `service`, `memory`, `network`, `encrypted`, `raft`. */
  bench: string
  /** The measured action: `run --rm busybox true, --network none`. */
  subject: string
  /** `median`, `p95`, `resident` */
  figure: string
  unit: 'ms' | 'kB' | 'MB' | 'MB/s' | '1/s' | 'Mbit/s' | '%' | 'times'
  skep: number
  peer?: number
  /** Set by a bench with several peers, which returns the figure once for each. Without `peer`, that one has failed. */
  peerName?: string
}

/** A figure with the values of all its peers, by their names. */
export interface Comparison extends Omit<Figure, 'peer' | 'peerName'> {
  peers: Map<string, number | undefined>
}

export interface Machine {
  cpu: string
  cores: number
  memoryMb: number
  kernel: string
  system: string
  node: string
  /** The load average of the last minute at the start. It shows other programs on the machine. */
  loadBefore: number
}

export interface Report {
  at: string
  machine: Machine
  skep: string
  /** Name and version, if there is a peer. */
  peer?: string
  figures: (Figure & { peerToSkep?: number })[]
  /** The parts of benches that have failed. */
  failures: string[]
}

export function machineFacts(): Machine {
  const processors = cpus()
  const systemName = /^PRETTY_NAME="?([^"\n]*)/m.exec(readFileSync('/etc/os-release', 'utf8'))?.[1] ?? 'Linux'
  return {
    cpu: processors[0]?.model ?? 'unknown',
    cores: processors.length,
    memoryMb: Math.round(totalmem() / 1e6),
    kernel: release(),
    system: systemName,
    node: process.version,
    loadBefore: Number(readFileSync('/proc/loadavg', 'utf8').split(' ')[0]),
  }
}

/** A key that matches a figure with the same measurement of another system or run. */
export const nameOf = ({ bench, subject, figure }: Figure): string => JSON.stringify([bench, subject, figure])

/** Whether more is better. */
export const isRate = (unit: Figure['unit']): boolean => unit.endsWith('/s')

/** How many times faster or smaller skep is than the peer: the ratio of the figures, inverted for rates. */
export function ratio({
  unit,
  skep,
  peer,
}: {
  unit: Figure['unit']
  skep: number
  peer?: number | undefined
}): number | undefined {
  if (peer === undefined || skep <= 0 || peer <= 0) return undefined
  return rounded(isRate(unit) ? skep / peer : peer / skep)
}

/** Joins the figures of one name. `usualPeer` names the peer of those that have no `peerName`. */
export function compare(figures: readonly Figure[], usualPeer: string): Comparison[] {
  const byName = new Map<string, Comparison>()
  for (const { peer, peerName, ...own } of figures) {
    const { peers } = getOrCreate(byName, nameOf(own), (): Comparison => ({ ...own, peers: new Map() }))
    if (peer !== undefined || peerName !== undefined) peers.set(peerName ?? usualPeer, peer)
  }
  return [...byName.values()]
}

export function peerNamesOf(comparisons: readonly Comparison[]): string[] {
  return [...new Set(comparisons.flatMap(({ peers }) => [...peers.keys()]))]
}

/** The figures as a readable table. */
export function formatTable(figures: readonly Figure[], usualPeer: string): string {
  const comparisons = compare(figures, usualPeer)
  const peerNames = peerNamesOf(comparisons)
  const head = ['bench', 'what', 'figure', 'unit', 'skep', ...peerNames.flatMap((name) => [name, 'ratio'])]
  const table = new Table({
    head,
    colAligns: head.map((_, at) => (at < head.indexOf('skep') ? 'left' : 'right')),
    style: { head: [], border: [], compact: true },
  })
  for (const { bench, subject, figure, unit, skep, peers } of comparisons) {
    const others = peerNames.flatMap((name) => {
      const times = ratio({ unit, skep, peer: peers.get(name) })
      return [peers.get(name) ?? '', times === undefined ? '' : `${times}x`]
    })
    table.push([bench, subject, figure, unit, skep, ...others])
  }
  return table.toString()
}
