import type { VNode } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { UsageItemJson } from '#model/monitoring/usage.js'
import { nodeHealth } from '#model/monitoring/health.js'
import { Section } from '../components/layout.js'
import { Badge, Tile } from '../components/status.js'
import { compareNames, formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { nodeName, nodeRole } from '../live/objects.js'
import { findings, lostTasks, nodes, services, tasksByNode } from '../live/state.js'
import { HostMeters } from '../nodes/host-meters.js'
import { paths } from '../paths.js'
import { listTiles, restartingTaskIds, type TaskTile } from './task-tiles.js'

const usageEveryMs = 3_000
/** With more nodes, or more tasks on one node, tasks that run are small squares. */
const namedNodesMax = 12
const namedTilesMax = 16
const nodesPerStep = 120
/** Later columns are below the screen, and get their tasks after the first frame. */
const filledAtFirst = 24

export function NodeColumns(): VNode {
  const [shown, setShown] = useState(nodesPerStep)
  const [filled, setFilled] = useState(filledAtFirst)
  useEffect(() => {
    const frame = requestAnimationFrame(() => setFilled(Infinity))
    return () => cancelAnimationFrame(frame)
  }, [])
  const query = { scope: 'nodes', services: [], nodes: [], history: false } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const usage = new Map(error === undefined ? value?.Items.map((item) => [item.ID, item]) : [])
  const isDense = nodes.value.size > namedNodesMax
  // Among many nodes, those in trouble would be hard to find.
  const rankOf = (node: Node): number =>
    isDense && ['bad', 'warning'].includes(nodeHealth(node, findings.value).tone) ? 0 : 1
  const sorted = [...nodes.value].sort(
    ([, a], [, b]) => rankOf(a) - rankOf(b) || compareNames(nodeName(a), nodeName(b)),
  )
  const unplaced = tasksByNode.value.get('')
  return (
    <Section title="Nodes">
      <div class="grid node-columns">
        {unplaced && listTiles(unplaced, undefined, services.value, new Set()).length > 0 && (
          <div class="card node-column unplaced">
            <h3>Not scheduled</h3>
            <Tiles tasks={unplaced} node={undefined} isDense={isDense} />
          </div>
        )}
        {sorted.slice(0, shown).map(([id, node], index) => (
          <div key={id} class="card node-column">
            <NodeHeader node={node} usage={usage.get(id)} />
            {index < filled && <Tiles tasks={tasksByNode.value.get(id)} node={node} isDense={isDense} />}
          </div>
        ))}
      </div>
      {sorted.length > shown && (
        <button type="button" class="quiet show-more" onClick={() => setShown(shown + nodesPerStep)}>
          Show more ({formatCount(sorted.length - shown, 'node')} left)
        </button>
      )}
    </Section>
  )
}

function NodeHeader({ node, usage }: { node: Node; usage: UsageItemJson | undefined }): VNode {
  return (
    <>
      <div>
        <div class="card-title">
          <h3 class="truncate">
            <a href={paths.node(node.ID ?? '')}>{nodeName(node)}</a>
          </h3>
          <Badge {...nodeHealth(node, findings.value)} />
        </div>
        <p class="node-facts truncate">{[nodeRole(node), node.Status?.Addr].filter(Boolean).join(' · ')}</p>
      </div>
      <div class="node-meters">
        <HostMeters host={usage?.Host} />
      </div>
    </>
  )
}

function Tiles(props: { tasks: readonly TaskSummary[] | undefined; node: Node | undefined; isDense: boolean }): VNode {
  const { tasks, node, isDense } = props
  const restarting = restartingTaskIds.value
  const ownRestarting = tasks?.flatMap(({ ID = '' }) => (restarting.has(ID) ? ID : [])).join()
  const lost = lostTasks.value.map(({ ID }) => ID).join()
  // A service's name never changes, so other changes of services need not draw the tiles again.
  const named: ReadonlyMap<string, SwarmService> = services.peek()
  return useMemo(
    () => drawTiles(listTiles(tasks ?? [], node, named, restarting), isDense, node),
    [tasks, node, isDense, ownRestarting, lost],
  )
}

function drawTiles(tiles: readonly TaskTile[], isDense: boolean, node: Node | undefined): VNode {
  if (tiles.length === 0)
    return <p class="node-facts">{node?.Status?.State === 'down' ? 'No task waits for this node' : 'No tasks'}</p>
  const isCrowded = isDense || tiles.length > namedTilesMax
  const named = isCrowded ? tiles.filter(({ tone }) => tone === 'bad' || tone === 'warning').slice(0, 4) : tiles
  const squares = tiles.filter((tile) => !named.includes(tile))
  return (
    <div class="tiles">
      {named.map(({ id, ...tile }) => (
        <Tile key={id} href={paths.task(id)} {...tile} />
      ))}
      {squares.length > 0 && (
        // The keyboard reaches these tasks on the node's page, instead of passing thousands here.
        <div class="squares" role="group" aria-label={formatCount(squares.length, 'task')}>
          {squares.map(({ id, name, tone, label }) => (
            <a key={id} href={paths.task(id)} data-tone={tone} title={`${name}: ${label}`} tabIndex={-1} />
          ))}
        </div>
      )}
    </div>
  )
}
