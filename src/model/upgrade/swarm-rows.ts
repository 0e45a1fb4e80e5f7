import type { Converters } from './converter.js'

/** Nodes, services, tasks and the swarm's other objects. */
export const swarmRows: Converters = {}
