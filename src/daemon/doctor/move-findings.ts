import { groupBy } from '#base/group.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { changedLaterLabel, momentLabel, momentStackLabel, supersededLabel } from '#model/data/kept-volume.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/** The old copies with the writes that one failover, or one restore elsewhere, has dropped. */
interface Dropped {
  id: string | undefined
  stack: string | undefined
  asOf: string
  names: string[]
  /** Infinite if they stay. */
  untilMs: number
}

/**
 * One warning for each stack whose dropped writes this host keeps. Those that expire keep no warning open. `node` is the
 * host's name in its swarm, if it has one.
 */
export function supersededFindings(volumes: Pick<VolumeStore, 'listRecords'>, node?: string): Finding[] {
  return [...groupBy(listDropped(volumes), ({ stack, names }) => stack ?? `/${names[0]}`).values()].flatMap(
    (all): Finding[] => {
      const staying = all.filter(({ untilMs }) => untilMs === Infinity)
      const [newest] = staying
      if (!newest) return []
      const { id, stack, asOf, names } = newest
      const [first = ''] = names
      const removed = staying.flatMap((one) => one.names)
      const removal = `"skep ${node === undefined ? '' : `--node ${node} `}volume rm ${removed.join(' ')}"`
      const place = `${names.length === 1 ? 'volume' : 'volumes'} ${names.join(', ')}`
      const opening =
        stack && id
          ? `Open them beside production with "skep restore ${stack} --at ${id} --as ${stack}-dropped"`
          : `Mount ${names.length === 1 ? 'it' : 'them'} in a container`
      const deleted = staying.length > 1 ? `those of ${staying.length} failovers` : 'them'
      return [
        {
          Check: 'volume kept aside',
          Code: 'volume-kept-aside',
          Subject: { Kind: 'volume', ID: first, Name: first },
          ...(stack && { Key: stack }),
          Level: 'warning',
          Message: `A failover ${stack ? `of ${stack}` : 'or restore'} has dropped any writes after ${asOf}. They are kept aside in the ${place}.${describeOthers(all.filter((one) => one !== newest))}`,
          Remedy: `${opening}, and copy out what you need. Then ${removal} deletes ${deleted}, and ends this warning.`,
        },
      ]
    },
  )
}

/** The newest first, because the managers take only so many findings of a node. */
function listDropped(volumes: Pick<VolumeStore, 'listRecords'>): Dropped[] {
  const kept = [...volumes.listRecords()].filter(([, { labels }]) => labels[supersededLabel])
  return [...groupBy(kept, ([name, { labels }]) => labels[momentLabel] ?? name).values()]
    .flatMap((copies): Dropped[] => {
      const changed = copies.map(([, { labels }]) => labels).filter((labels) => labels[changedLaterLabel] !== 'false')
      const [asOf] = changed.map((labels) => labels[supersededLabel] ?? '').sort()
      const { [momentLabel]: id, [momentStackLabel]: stack } = changed[0] ?? {}
      const untilMs = Math.min(...copies.map(([, { keptAside }]) => keptAside?.untilMs ?? Infinity))
      return asOf === undefined ? [] : [{ id, stack, asOf, names: copies.map(([name]) => name).sort(), untilMs }]
    })
    .sort((a, b) => b.asOf.localeCompare(a.asOf))
}

/** Empty, or a sentence with a space before it. */
function describeOthers(others: readonly Dropped[]): string {
  const [first] = others
  if (!first) return ''
  const untilMs = Math.min(...others.map((one) => one.untilMs))
  const expiry = untilMs < Infinity ? `, which expire from ${new Date(untilMs).toISOString()} on` : ''
  const count = others.length === 1 ? 'one more failover' : `${others.length} more failovers`
  return ` "skep restore ${first.stack}" also lists the dropped writes of ${count}${expiry}.`
}
