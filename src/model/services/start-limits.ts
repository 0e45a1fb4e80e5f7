/** The limits after which a service counts as failing to start, and the words for that. */

/** A slot has to fail at least this often, for at least this time. A program may fail until what it needs has started. */
export const failuresMin = 3
export const failingMinMs = 20_000
/** How long a slot may wait for its restart. With a long delay, three failures would take many minutes. */
export const restartWaitMaxMs = 60_000
/** How long a task may wait for a node. A node that restarts is back by then. */
export const waitingMaxMs = 120_000
/** How long the managers may take to create a task that is missing. */
export const missingMaxMs = 20_000

export const startFailures = {
  ended: 'its tasks ended and are not restarted',
  noNode: 'no ready and active node meets its constraints. It will start when one does',
  unscheduled: 'a task is not scheduled yet, and will start when a node can take it',
  blocked: 'a task is blocked, and will start when the cause is fixed',
  noTraffic: (reason: string): string => `a task fails its traffic check (${reason})`,
  noPrimary: 'no task passes the traffic check for the primary',
  restarted: (count: number): string =>
    `a task failed ${count === 1 ? 'once' : `${count} times`}, and is still being restarted`,
  missingDependency: (name: string): string => `it waits for ${name}, which does not exist`,
  rolledBackDependency: (name: string): string =>
    `it waits for ${name}, which was rolled back. Deploy or update ${name} again`,
  pausedDependency: (name: string, message: string): string => `it waits for ${name} (${message})`,
  failedMember: (name: string): string => `it waits for ${name}, whose update has failed`,
  failedDependency: (name: string, why: string): string => `it waits for ${name}, which does not start either (${why})`,
}
