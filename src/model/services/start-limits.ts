/** The limits after which a service counts as failing to start. */

/** A slot has to fail at least this often, for at least this time. A program may fail until what it needs has started. */
export const failuresMin = 3
export const failingMinMs = 20_000
/** How long a slot may wait for its restart. With a long delay, three failures would take many minutes. */
export const restartWaitMaxMs = 60_000
/** How long a task may wait for a node. A node that restarts is back by then. */
export const waitingMaxMs = 120_000
/** How long a task may take to become ready in the deployment of a stack with data, which it may be migrating. */
export const startWithDataMaxMs = 600_000
/** How long the managers may take to create a task that is missing. */
export const missingMaxMs = 20_000
/** How long a cluster may take to choose another primary. */
export const switchMaxMs = 45_000
