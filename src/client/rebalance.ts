import type { RebalancePlanJson, RebalanceProgressJson } from '#model/services/rebalance.js'
import type { Client } from './client.js'

/** Moves of tasks from full nodes to empty ones. Not in Docker's API. */
export class RebalanceClient {
  constructor(private readonly client: Client) {}

  /** Asks the leader for the moves, and does not wait for them. */
  start(): Promise<void> {
    return this.client.json('POST', '/skep/v1/swarm/rebalance')
  }

  /** How far the latest request is. */
  progress(): Promise<RebalanceProgressJson> {
    return this.client.json('GET', '/skep/v1/swarm/rebalance')
  }

  /** The moves that a request would make. Changes nothing. */
  plan(): Promise<RebalancePlanJson> {
    return this.client.json('GET', '/skep/v1/swarm/rebalance-plan')
  }
}
