import type { Logger } from '#base/log.js'
import { inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { keepHalfClosedConnections } from '#engine/network/firewall/half-closed.js'
import { gatewayNetworkName } from '#engine/network/predefined.js'
import type { SandboxWatcher } from '#engine/network/sandbox-watchers.js'
import { forwardRules, forwardTable, type Forward } from './forward-ruleset.js'

/** Lets a task that listens only on its name or host name get the connections of its published ports and routes. */
export class MainAddresses implements SandboxWatcher {
  /** What each container's table was made from, as text. */
  private readonly loaded = new Map<string, string>()
  private canMatchSockets = true

  constructor(private readonly log: Logger) {}

  changed(containerId: string, path: string, endpoints: readonly Endpoint[]): void {
    const forwards = listForwards(endpoints)
    const text = JSON.stringify(forwards)
    const before = this.loaded.get(containerId)
    if (text === (before ?? '[]')) return
    try {
      using nft = inNetns(path, () => Nft.open())
      // The table of an earlier daemon stays.
      if (before !== undefined || !nft.hasTable('inet', forwardTable)) this.load(nft, forwards)
      inNetns(path, keepHalfClosedConnections)
      this.loaded.set(containerId, text)
    } catch (err) {
      this.log.error("cannot lead a task's ports to its main address", { container: containerId, err })
    }
  }

  removed(containerId: string): void {
    this.loaded.delete(containerId)
  }

  private load(nft: Nft, forwards: readonly Forward[]): void {
    try {
      nft.replaceTable('inet', forwardTable, forwardRules(forwards, this.canMatchSockets))
    } catch (err) {
      if (!this.canMatchSockets) throw err
      nft.replaceTable('inet', forwardTable, forwardRules(forwards, false))
      this.canMatchSockets = false
      this.log.info('this kernel lacks nft_socket: published UDP ports reach only programs on 0.0.0.0', { err })
    }
  }
}

function listForwards(endpoints: readonly Endpoint[]): Forward[] {
  const main = endpoints.find(({ role }) => role === 'main')
  if (!main) return []
  const entries = endpoints.filter(
    ({ role, networkName }) => role === 'entry' || (main.hasHostPorts && networkName === gatewayNetworkName),
  )
  return (['ipv4Address', 'ipv6Address'] as const)
    .map((family) => ({ entries: entries.flatMap((one) => one[family] || []), main: main[family] }))
    .filter((forward) => forward.main !== '' && forward.entries.length > 0)
}
