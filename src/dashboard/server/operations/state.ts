import { delay } from '#base/clock.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import type { LocalNodeState } from '#model/engine-api/swarm.js'
import type { UsageQuery } from '#model/monitoring/usage.js'
import type { WeekQuery } from '#model/monitoring/usage-week.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Rights } from '#model/access/user.js'
import { defineCall, defineStream, type OperationContext } from '../operation.js'

/** The daemon that the dashboard talks to. */
export interface HostFacts {
  name: string
  version: string
  nodeId: string
  isManager: boolean
  swarmState: LocalNodeState
  /** The daemon's clock when it answered, in RFC 3339. */
  time: string
  /** Absent for a client that is no user, and so has all rights. */
  user?: (Rights & { name: string }) | undefined
}

/** `host` comes first. A manager goes on with `changes`, and any other host with all of its `containers`. */
export type StateItem = { host: HostFacts } | { changes: SwarmChanges } | { containers: ContainerSummary[] }

/** The period ends now, so that the page can repeat its call. */
type RecentUsageQuery = Pick<WeekQuery, 'scope' | 'names' | 'history'> & { agoMs: number }

const roundMs = 200
/** The containers are listed after this time even without an event, so that the page notices a silent daemon. */
const quietMaxMs = 3_000
const rightsEveryMs = 3_000

export const stateOperations = {
  /** Ends when the host's part in a swarm changes, or the user's rights do, or the context takes another manager. */
  'state.watch': defineStream('read', async function* (context): AsyncGenerator<StateItem> {
    const { api, signal } = context
    const { swarm: role } = await api.system.ping(signal)
    const { Name = '', ServerVersion = '', SystemTime = '', Swarm = {} } = await api.system.info()
    const { NodeID = '', ControlAvailable = false, LocalNodeState = '' } = Swarm
    const user = ControlAvailable ? await readUser(context) : undefined
    yield {
      host: {
        name: Name,
        version: ServerVersion,
        nodeId: NodeID,
        isManager: ControlAvailable,
        swarmState: LocalNodeState,
        time: SystemTime,
        ...(user && { user }),
      },
    }
    if (ControlAvailable) yield* watchSwarm(context, NodeID, user)
    else yield* watchContainers(context, role)
  }),
  'state.doctor': defineCall('read', ({ api, signal }) => api.system.doctor(signal)),
  'state.status': defineCall('read', ({ api, signal }, stack: string | undefined) =>
    api.system.status({ stack: stack || undefined, doctor: false, sites: false }, signal),
  ),
  'state.sites': defineStream('read', async function* ({ api, signal }, stack: string | undefined) {
    yield* await api.system.followSites(stack || undefined, signal)
  }),
  'state.usage': defineCall('read', ({ api, signal }, query: UsageQuery) => api.swarm.usage(query, signal)),
  'state.usageWeek': defineCall('read', ({ api, clock, signal }, { agoMs, ...query }: RecentUsageQuery) =>
    api.swarm.usageWeek({ ...query, sinceMs: clock.nowMs() - agoMs }, signal),
  ),
}

async function readUser({ api }: OperationContext): Promise<HostFacts['user']> {
  const { Name: name, Role: role, Stacks: stacks } = await api.users.whoami()
  return name === '' ? undefined : { name, role, stacks }
}

/** The daemon ends the stream of a user who loses a right, but not of one who gains a right. */
async function* watchSwarm(
  context: OperationContext,
  nodeId: string,
  user: HostFacts['user'],
): AsyncGenerator<StateItem> {
  const { api, clock, signal } = context
  let checkedAtMs = clock.monotonicMs()
  let hasMoved = false
  let check: Promise<void> | undefined
  const checkManager = async (): Promise<void> => {
    const info = await api.system.info().catch(() => undefined)
    hasMoved = info !== undefined && info.Swarm?.NodeID !== nodeId
    check = undefined
  }
  for await (const changes of await api.swarm.watch(signal)) {
    if (hasMoved) return
    // A context leaves a manager that is cut off from the others, but this stream would stay there.
    if (changes.HasLeader === false) check ??= checkManager()
    yield { changes }
    if (!user || clock.monotonicMs() - checkedAtMs < rightsEveryMs) continue
    if (!deepEqual(user, await readUser(context))) return
    checkedAtMs = clock.monotonicMs()
  }
}

async function* watchContainers({ api, clock, signal }: OperationContext, role: string): AsyncGenerator<StateItem> {
  const events = await api.system.events({ filters: { type: ['container'] } }, signal)
  let dueAtMs = 0
  let failure: Error | undefined
  const readEvents = async (): Promise<void> => {
    // Health checks are execs, and change nothing by themselves.
    for await (const { Action = '' } of events) if (!Action.startsWith('exec_')) dueAtMs = 0
    throw unavailable('the daemon closed the event stream')
  }
  readEvents().catch((thrown: unknown) => (failure = new StatusError(kindOf(thrown), messageOf(thrown))))
  for (;;) {
    if (failure) throw failure
    if (clock.monotonicMs() >= dueAtMs) {
      dueAtMs = clock.monotonicMs() + quietMaxMs
      if ((await api.system.ping(signal)).swarm !== role) return
      yield { containers: await api.containers.list({ all: true }) }
    }
    await delay(clock, roundMs, signal)
  }
}
