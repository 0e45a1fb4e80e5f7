import { describeLeftData } from '#model/data/node-data-json.js'
import {
  describeMove,
  describePlannedMove,
  describePlannedTasks,
  isImpossibleMove,
  moveActivity,
  moveName,
  type VolumeMoveJson,
} from '#model/data/volume-move-json.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Tone } from '#model/monitoring/health.js'
import type { ActivationPlan, DrainPlan } from '../../server/operations/nodes.js'
import { nodeName } from '../live/objects.js'

/** A line of a plan, or of its progress. */
export interface Step {
  tone: Tone
  text: string
}

/** Names the node by its id if a shell or the daemon could mistake its name. */
export function formatCommand(node: Node, all: Iterable<Node>, availability: 'active' | 'drain'): string {
  const name = nodeName(node)
  const isPlain =
    /^\w[\w.-]*$/.test(name) && name !== 'self' && name === (node.Spec?.Name || node.Description?.Hostname)
  const isShared = [...all].some((other) => other.ID !== node.ID && nodeName(other) === name)
  return `skep node update --availability ${availability} ${isPlain && !isShared ? name : node.ID}`
}

/** The faults first. */
export function describeDrain({ Moves, Tasks, Left, Arriving, Warnings = [] }: Omit<DrainPlan, 'ID'>): Step[] {
  const steps = [
    ...Arriving.map((move): Step => ({ tone: 'bad', text: `Breaks off ${moveName(move)}, which is under way.` })),
    ...Warnings.map((text): Step => ({ tone: 'warning', text })),
    ...describeLeftData(Left, 'the node').map((text): Step => ({ tone: 'warning', text })),
    ...Moves.map((move): Step => ({ tone: isImpossibleMove(move) ? 'bad' : 'busy', text: describePlannedMove(move) })),
    ...Tasks.map(
      (tasks): Step => ({
        tone: ['wait', 'stay'].includes(tasks.Outcome) ? 'bad' : tasks.Outcome === 'move' ? 'busy' : 'idle',
        text: describePlannedTasks(tasks),
      }),
    ),
  ].sort((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'))
  const rest = `${Moves.length + Arriving.length === 0 ? 'No volume moves. ' : ''}The node gets no new tasks until it is activated.`
  return [...steps, { tone: 'idle', text: rest }]
}

export function describeActivation({ IsDown, Cancelled, IsAwaited }: Omit<ActivationPlan, 'ID'>): Step[] {
  const steps: (Step | false)[] = [
    IsDown && { tone: 'bad', text: 'The node is down, and gets no tasks until it is back.' },
    ...Cancelled.map((move): Step => ({ tone: 'warning', text: `Cancels ${moveName(move)}.` })),
    {
      tone: 'good',
      text: 'The node takes new tasks, waiting tasks that fit, and one task of each global service that fits.',
    },
    IsAwaited && { tone: 'good', text: 'The tasks that wait for its volumes can start again.' },
    { tone: 'idle', text: 'Tasks and volumes that have left stay on their new nodes, unless the swarm is rebalanced.' },
  ]
  return steps.filter((step) => step !== false)
}

export function describeProgress(node: Node, moves: readonly VolumeMoveJson[], warnings: readonly string[]): Step[] {
  const describe = (move: VolumeMoveJson): Step => {
    if (move.Phase === 'done') return { tone: 'good', text: `${move.Volumes.join(', ')}: ${moveActivity(move)}` }
    return { tone: move.Phase === 'failed' ? 'bad' : 'busy', text: describeMove(move) }
  }
  return [
    ...warnings.map((text): Step => ({ tone: 'warning', text })),
    ...moves.filter(({ SourceID, Phase }) => SourceID === node.ID && Phase !== 'cancelled').map(describe),
  ]
}
