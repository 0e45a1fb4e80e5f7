/** For pages that ask every host for its own objects. */
import { shortId } from '#base/short-id.js'
import type { HostAnswer, Hosts } from '../../server/ask-hosts.js'
import { nodeName } from './objects.js'
import { isAdmin } from './rights.js'
import { host, nodes, withNodeNames } from './state.js'

export function selectHosts(): Hosts {
  const ownId = host.value?.nodeId ?? ''
  if (!isAdmin.value) return { ownId, otherIds: [] }
  const others = [...nodes.value].filter(([id, { Status }]) => id !== ownId && Status?.State !== 'down')
  return { ownId, otherIds: others.map(([id]) => id).sort() }
}

export function nameHost(nodeId: string | undefined): string {
  if (nodeId === undefined) return 'cluster'
  const node = nodes.value.get(nodeId)
  return node ? nodeName(node) : nodeId === host.value?.nodeId ? host.value.name : `${shortId(nodeId)} (removed)`
}

/** The hosts that are down or have not answered, each with its reason. */
export function listMissingHosts(answers: readonly HostAnswer<object>[] = []): string[] {
  const down = [...nodes.value.values()].filter(({ Status }) => Status?.State === 'down')
  return [
    ...down.map((node) => `${nodeName(node)} (down)`),
    ...answers.flatMap((answer) =>
      'error' in answer ? `${nameHost(answer.nodeId)} (${withNodeNames(answer.error)})` : [],
    ),
  ]
}
