import type { Reviewer } from '#api/review.js'
import { accessBackend } from '#daemon/backends/access.js'
import { watchSwarm } from '#daemon/backends/swarm-watch.js'
import { planDrainedTasks } from '#manager/data/moves/drained-tasks.js'
import { describeNodeMembers } from '#manager/data/moves/member-warnings.js'
import { checkDrainMoves } from '#manager/data/moves/node-checks.js'
import { explainOlderManagers } from '#manager/store/releases.js'
import type { Control } from '#model/control.js'
import type { AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { AskSites } from '#model/stacks/proof.js'
import { currentRelease } from '#model/release.js'
import { systemClock } from '#sys/system-clock.js'
import { answerSnapshots } from '../data/snapshot-answers.js'
import { FakeDaemon, fakeDeps } from './fake-backends.js'
import { swarmsByHost } from './swarms-by-host.js'
import { TestManager } from '../cluster/manager-loops.js'
import { controlFixture, echoQuestion } from '../../unit/manager/control/fixture.js'

/** The API of a leading manager with its real control API, store and loops, and fake agents. */
export interface ManagerDaemon extends AsyncDisposable {
  host: string
  manager: TestManager
  control: Control
  /** The fakes of everything but the swarm. */
  backends: ReturnType<typeof fakeDeps>
}

/** `around` may replace the control API that clients reach. `reviewer` sees each request, as an authorization plugin does. */
export async function startManagerDaemon(
  nodes: number,
  around: (control: Control) => Control = (control) => control,
  reviewer?: Reviewer,
  askSites?: AskSites,
): Promise<ManagerDaemon> {
  const manager = await TestManager.lead(nodes, 1, askSites)
  const { store, raft, clock, ids } = manager
  const images = { isComplete: true, holdersOf: (id: string) => manager.imageHolders.get(id) ?? [] }
  manager.askNode = answerSnapshots(clock, manager.askNode)
  const askNode: AskNode = (nodeId, kind, ...rest) =>
    (kind === questions.backupJob.kind ? manager.askNode : echoQuestion)(nodeId, kind, ...rest)
  const { control } = controlFixture({ store, cluster: raft, clock, ids }, { images, askNode, askSites })
  const served = await serveManager(manager, around(control), reviewer)
  return {
    ...served,
    control,
    async [Symbol.asyncDispose]() {
      await served[Symbol.asyncDispose]()
      await manager[Symbol.asyncDispose]()
    },
  }
}

/** Serves the API of a manager that the caller has started, and goes on using afterwards. */
export async function serveManager(
  manager: TestManager,
  reached: Control,
  reviewer?: Reviewer,
): Promise<ManagerDaemon> {
  const { store } = manager
  const deps = fakeDeps()
  const version = { ...(await deps.system.version()), Version: currentRelease }
  deps.system.version = () => Promise.resolve(version)
  Object.assign(deps.swarm, { state: 'manager', control: () => reached })
  const member = { manager: { store, raft: { confirmRead: async () => undefined } }, identity: { nodeId: '' } }
  deps.access = accessBackend({ control: () => reached, membership: member as never }, systemClock)
  deps.swarm.planDrainedTasks = (nodeId) => planDrainedTasks(store.view(), nodeId)
  deps.swarm.checkDrainMoves = (moves, signal) =>
    checkDrainMoves({ askNode: reached.askNode, clock: systemClock }, store.view(), moves, signal)
  deps.swarm.explainOlderManagers = () => explainOlderManagers(store.view())
  deps.swarm.describeNodeMembers = (nodeId) => describeNodeMembers(store.view(), nodeId)
  // In real time, because the reader is a client that cannot move the manual clock.
  deps.swarm.watch = (signal) =>
    watchSwarm({ store, hasLeader: () => true, ...member.manager.raft, clock: systemClock }, signal)
  const daemon = await FakeDaemon.start(deps, reviewer)
  swarmsByHost.set(daemon.host, manager)
  return {
    host: daemon.host,
    manager,
    control: reached,
    backends: deps,
    async [Symbol.asyncDispose]() {
      swarmsByHost.delete(daemon.host)
      await daemon[Symbol.asyncDispose]()
    },
  }
}
