import { unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { Node, NodeSpec } from '#model/engine-api/swarm.js'
import { formatRebootMark, rebootGraceMs, rebootLabel, rebootMarkOf, type RebootMark } from '#model/hosts/reboot.js'
import type { NodeHost } from '../../../hosts/node-hosts.js'
import { retryUpdate } from '../../../retry-update.js'

/** After this time there may be a newer kernel again, so the hosts that an interrupted run has rebooted do not count. */
const resumeWithinMs = 24 * 3600_000

export const markOf = (node: Node): RebootMark | undefined => rebootMarkOf(node.Spec?.Labels)
export const hasTurn = (node: Node): boolean =>
  markOf(node)?.restore !== undefined && node.Spec?.Availability !== 'active'

/** The manager's time. A laptop's clock may differ from it. */
export async function readTimeMs(api: EngineApi): Promise<number> {
  return Date.parse((await api.system.info()).SystemTime ?? '')
}

/** When the host has booted, by the manager's clock. Throws also if it has no program to reboot it. */
export async function readBootTimeMs(api: EngineApi, { host }: NodeHost): Promise<number> {
  const nowMs = await readTimeMs(api)
  const uptime = await host.run('if command -v reboot >/dev/null; then cat /proc/uptime; fi')
  if (uptime === '') throw unavailable('root has no program "reboot" in its PATH there: install it')
  return nowMs - Number.parseFloat(uptime) * 1000
}

/** When the interrupted run on these nodes began. Undefined if there is none to continue. */
export function findInterruptedRun(nodes: readonly Node[], nowMs: number): number | undefined {
  const startedAtMs = Math.max(...nodes.map((node) => markOf(node)?.startedAtMs ?? -Infinity))
  return nowMs - startedAtMs < resumeWithinMs ? startedAtMs : undefined
}

/** Edits the spec of a node, which another run of the command may edit at the same moment. */
export async function changeNode(api: EngineApi, id: string, edit: (spec: NodeSpec) => void): Promise<void> {
  await retryUpdate(() => api.nodes.change(id, edit))
}

function setMark(spec: NodeSpec, mark: RebootMark): void {
  spec.Labels = { ...spec.Labels, [rebootLabel]: formatRebootMark(mark) }
}

export function enqueue(spec: NodeSpec, startedAtMs: number): void {
  setMark(spec, { ...rebootMarkOf(spec.Labels), startedAtMs })
}

/** Stops new tasks from coming to the node. Changes nothing without the label, because the host has then rebooted. */
export function beginTurn(spec: NodeSpec, availability: 'pause' | 'drain'): void {
  const mark = rebootMarkOf(spec.Labels)
  if (!mark) return
  if (!hasTurn({ Spec: spec })) setMark(spec, { ...mark, restore: spec.Availability || 'active' })
  if (spec.Availability !== 'drain') spec.Availability = availability
}

/** Gives the node its availability back, and leaves it in the queue. */
export function cancelTurn(spec: NodeSpec): void {
  const mark = rebootMarkOf(spec.Labels)
  if (!mark?.restore) return
  if (hasTurn({ Spec: spec })) spec.Availability = mark.restore
  setMark(spec, { startedAtMs: mark.startedAtMs })
}

/** Lets the targets' silences end after `durationMs`. One that lasts longer than a reboot is a user's, and stays. */
export async function setSilences(api: EngineApi, targets: readonly string[], durationMs: number): Promise<void> {
  const { Silences: silences } = await api.alerts.list()
  // The leader's clock, which has set the end, may be a little ahead.
  const latestMs = (await readTimeMs(api)) + rebootGraceMs + 5_000
  for (const target of targets) {
    if (silences.some(({ Target, Until }) => Target === target && Date.parse(Until) > latestMs)) continue
    await api.alerts.silence({ Target: target, Seconds: durationMs / 1000 })
  }
}
