import { listSome } from '#base/list-some.js'
import type { Node } from '#model/engine-api/swarm.js'
import { escapeControls } from '../../terminal-text.js'

/** The line about the nodes that cannot apply a new MTU now. Empty if all can. */
export function mtuWarnings(nodes: readonly Node[]): string {
  const away = nodes.filter(({ Status }) => Status?.State !== 'ready')
  if (away.length === 0) return ''
  const names = away.map(({ Description, ID = '' }) => escapeControls(Description?.Hostname || ID)).sort()
  return `WARNING: the MTU changes on ${listSome(names)} only when skepd there is connected again.\n`
}
