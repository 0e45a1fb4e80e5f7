export interface TimedSwarm {
  pass(ms: number, stepMs: number): Promise<void>
}

/** The swarms with a manual clock behind the daemons of tests. A command that waits for one has to let its time pass. */
export const swarmsByHost = new Map<string, TimedSwarm>()
