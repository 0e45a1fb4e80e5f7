import { listSome } from '#base/list-some.js'
import {
  challengeNameOf,
  delegationRemedy,
  dnsPortRemedy,
  nameServerOf,
  notDelegatedError,
  publishesDnsPort,
  swarmMarkerOf,
  type Delegation,
} from '#model/http/dns-challenge.js'
import { deepEqual } from '#model/schema/equality.js'
import type { HttpSettings } from '#model/http/http-settings.js'
import { capitalize } from '#base/sentence.js'
import { mention } from '#model/access/mention.js'
import { addressesOf, findDelegation, probeServers, type DelegatedZone } from './delegation.js'
import type { DnsDeps } from './dns-query.js'
import { NameUnreachable } from './problem.js'
import { isUrgent } from './schedule.js'
import type { Store } from '../../store/store.js'

export interface DnsChallengesDeps extends DnsDeps {
  store: Store
  settings: Pick<HttpSettings, 'acmeSkipCheck'>
  /** Resolves when the nodes have applied the tables as of now, except nodes that are down or too slow. */
  waitForNodes(signal: AbortSignal): Promise<void>
}

const skipCheck = '"skep swarm update --acme-skip-check"'

/** Makes sure that the authority will find a wildcard's challenge at the nodes. Its methods throw `NameUnreachable`. */
export class DnsChallenges {
  constructor(private readonly deps: DnsChallengesDeps) {}

  /** Stores the wildcard's delegation, which starts the nodes' name servers, and checks that they answer. */
  async checkDelegation(wildcard: string): Promise<void> {
    const { deps } = this
    const { zone, nameServers } = await this.findZone(wildcard)
    const addresses = await addressesOf(deps, nameServers)
    const subject = `${zone} is delegated to ${listSome(nameServers)}`
    const view = deps.store.view()
    const marker = swarmMarkerOf(view.list('cluster')[0]?.id)
    const { having, lacking } = await probeServers(deps, addresses, zone, marker)
    // Even without the check, nodes must not take port 53 for a delegation that serves another ACME client.
    if (lacking.length > 0)
      throw new NameUnreachable(
        `${subject}, and ${listSome(lacking)} is no name server of this swarm: remove that record, ${delegationRemedy(wildcard)}${this.portHint()}`,
      )
    if (addresses.length === 0 && !deps.settings.acmeSkipCheck)
      throw new NameUnreachable(`${subject}, which has no address: add an A or AAAA record with the address of a node`)
    const nodes = view.list('node').filter(({ status }) => addresses.includes(status.address))
    const areAllNodes = new Set(nodes.map(({ status }) => status.address)).size === addresses.length
    const nodeIds = areAllNodes ? nodes.map(({ id }) => id).sort() : []
    await this.storeDelegation(wildcard, { zone, nameServers, nodeIds })
    if (having.length === 0) await this.waitForText(wildcard, marker)
  }

  /** Waits until the nodes have what is in the store, and checks that the delegation leads to this TXT record. */
  async waitForText(wildcard: string, text: string): Promise<void> {
    const { deps } = this
    await deps.waitForNodes(deps.signal)
    if (deps.settings.acmeSkipCheck) return
    const record = deps.store.view().get('httpCertificate', wildcard)
    if (!record?.delegation) throw new NameUnreachable(notDelegatedError(wildcard))
    const { zone, nameServers } = record.delegation
    const addresses = await addressesOf(deps, nameServers)
    const { having, lacking } = await probeServers(deps, addresses, zone, text)
    // One node that is cut off must not let a certificate expire.
    if (having.length > 0 && (lacking.length === 0 || isUrgent(record, deps.clock.nowMs()))) return
    throw new NameUnreachable(
      lacking.length > 0
        ? `the name server at ${listSome(lacking)} does not have the challenge yet: run "skep doctor" there`
        : `${zone} is delegated to ${listSome(nameServers)}, but no node answers at ${listSome(addresses)}: open port 53 for UDP and TCP, and check that no other program has the port. If the nodes cannot reach their own public address, use ${skipCheck}${this.portHint()}`,
    )
  }

  /** A further sentence for an error, if a service may have taken the port of the nodes' name servers. */
  private portHint(): string {
    const services = this.deps.store.view().list('service')
    const rival = services.find(({ spec }) => publishesDnsPort(spec))
    return rival ? `. ${capitalize(mention.service(rival.spec.name))} publishes port 53: ${dnsPortRemedy}` : ''
  }

  private async findZone(wildcard: string): Promise<DelegatedZone> {
    const { store, settings } = this.deps
    const zone = challengeNameOf(wildcard)
    const found = await findDelegation(this.deps, zone)
    if (found === 'none') {
      await this.storeDelegation(wildcard, undefined)
      throw new NameUnreachable(notDelegatedError(wildcard))
    }
    const known = found === 'unknown' ? store.view().get('httpCertificate', wildcard)?.delegation : found
    if (known) return known
    if (settings.acmeSkipCheck) return { zone, nameServers: [nameServerOf(wildcard)] }
    throw new NameUnreachable(
      `${notDelegatedError(wildcard)}. The leader reaches no name server of the domain: if the record exists, use ${skipCheck}`,
    )
  }

  private async storeDelegation(wildcard: string, delegation: Delegation | undefined): Promise<void> {
    const { store, signal } = this.deps
    signal.throwIfAborted()
    await store.update((tx) => {
      const record = tx.get('httpCertificate', wildcard)
      if (record?.source !== 'acme' || deepEqual(record.delegation, delegation)) return
      const { delegation: _old, ...rest } = record
      tx.update('httpCertificate', { ...rest, ...(delegation && { delegation }) })
    })
  }
}
