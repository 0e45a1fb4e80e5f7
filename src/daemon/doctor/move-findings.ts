import { groupBy } from '#base/group.js'
import { changedLaterLabel, momentLabel, momentStackLabel, supersededLabel } from '#model/data/kept-volume.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/**
 * One warning for each failover or restore elsewhere whose dropped writes this host keeps, given the labels of all its
 * volumes. `node` is the host's name in its swarm, if it has one.
 */
export function supersededFindings(volumes: ReadonlyMap<string, Record<string, string>>, node?: string): Finding[] {
  const timeOf = (labels: Record<string, string>): string => labels[supersededLabel] ?? ''
  // The newest first, because the managers take only so many findings of a node.
  const kept = [...volumes]
    .filter(([, labels]) => timeOf(labels) !== '')
    .sort(([, a], [, b]) => timeOf(b).localeCompare(timeOf(a)))
  return [...groupBy(kept, ([name, labels]) => labels[momentLabel] ?? name).values()].flatMap((copies): Finding[] => {
    const changed = copies.map(([, labels]) => labels).filter((labels) => labels[changedLaterLabel] !== 'false')
    const [asOf] = changed.map(timeOf).sort()
    if (asOf === undefined) return []
    const names = copies.map(([name]) => name).sort()
    const [first = ''] = names
    const { [momentLabel]: id, [momentStackLabel]: stack } = changed[0] ?? {}
    const removal = `"skep ${node === undefined ? '' : `--node ${node} `}volume rm ${names.join(' ')}"`
    const place = `${names.length === 1 ? 'volume' : 'volumes'} ${names.join(', ')}`
    const opening =
      stack && id
        ? `Open them beside production with "skep restore ${stack} --at ${id} --as ${stack}-dropped"`
        : `Mount ${names.length === 1 ? 'it' : 'them'} in a container`
    return [
      {
        Check: 'volume kept aside',
        Code: 'volume-kept-aside',
        Subject: { Kind: 'volume', ID: first, Name: first },
        ...(stack && { Key: stack }),
        Level: 'warning',
        Message: `A failover ${stack ? `of ${stack}` : 'or restore'} has dropped any writes after ${asOf}. They are kept aside in the ${place}.`,
        Remedy: `${opening}, and copy out what you need. Then ${removal} deletes them, and ends this warning.`,
      },
    ]
  })
}
