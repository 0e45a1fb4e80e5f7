import { listSome } from '#base/list-some.js'
import type { Node } from '#model/engine-api/swarm.js'
import { pathMtuFeature } from '#model/networks/path-mtu.js'
import { isAtLeast } from '#model/release.js'
import { escapeControls } from '../../terminal-text.js'

/** The lines about the nodes that cannot apply a new MTU now. Empty if all can. */
export function mtuWarnings(nodes: readonly Node[], mtu: number): string {
  const { since } = pathMtuFeature
  const isOld = ({ Description }: Node): boolean => !isAtLeast(Description?.Engine?.EngineVersion ?? '', since)
  const warn = (waiting: readonly Node[], reason: string): string => {
    const names = waiting.map(({ Description, ID = '' }) => escapeControls(Description?.Hostname || ID)).sort()
    return names.length === 0 ? '' : `WARNING: the MTU changes on ${listSome(names)} ${reason}.\n`
  }
  const away = nodes.filter((node) => !isOld(node) && node.Status?.State !== 'ready')
  // Older nodes use their interface's MTU already, which is what 0 asks for.
  return (
    warn(mtu === 0 ? [] : nodes.filter(isOld), `only after an upgrade to skep ${since}: run "skep swarm upgrade"`) +
    warn(away, 'only when skepd there is connected again')
  )
}
