import type { Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import type { Control } from '#model/control.js'
import type { ProbeHost } from '#model/hosts/unreachable-host.js'
import type { AskSites } from '#model/stacks/proof.js'
import { createJoinToken } from '#pki/join-token.js'
import { LeaderRouter } from '#wire/forwarding/leader-proxy.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import type { Caller, Client } from '#wire/service-table.js'
import { caService, type CaMethods } from '#wire/services/ca-service.js'
import { controlClient } from '#wire/services/control-client.js'
import { controlHandlers, controlService } from '#wire/services/control-service.js'
import { dispatcherService } from '#wire/services/dispatcher-service.js'
import { healthService } from '#wire/services/health-service.js'
import { imagesService } from '#wire/services/images-service.js'
import { logBrokerService, logsService } from '#wire/services/logbroker-service.js'
import { raftService } from '#wire/services/raft-service.js'
import { returnService } from '#wire/services/return-service.js'
import { usageService } from '#wire/services/usage-service.js'
import { servedMethods, type ServedMethod, type Transport } from '#wire/transport.js'
import { createMomentControl } from './stack-copies/moments/requests.js'
import { createChangeControl } from './stack-copies/restore/removed/requests.js'
import { createControl } from './control/control.js'
import type { ControlDeps } from './control/deps.js'
import { withSpecGate } from './control/release-gate.js'
import { Dispatcher } from './dispatcher/dispatcher.js'
import type { ProbeNode } from './dispatcher/restarting-nodes.js'
import { confirmReads } from './leadership/confirmed-reads.js'
import type { LeaderTracker } from './leadership/leader-tracker.js'
import { WriteOnce } from './leadership/write-once.js'
import { demotionReason, refuseDemotedManagers, refuseWorkerInRaft } from './membership/demoted-managers.js'
import { Health } from './membership/health.js'
import type { RaftGroup } from './membership/raft-membership.js'
import { assertManager } from './membership/role-manager.js'
import type { AlertSender } from './monitoring/alerts/notification.js'
import { LogBroker } from './monitoring/logbroker/log-broker.js'
import { ClusterUsage } from './monitoring/usage/cluster-usage.js'
import { keepSurvivingTask } from './orchestrator/restart/surviving-tasks.js'
import { raftHandlers } from './raft/transport/service.js'
import { checkNodeMayManage } from './store/releases.js'
import type { Store } from './store/store.js'
import { Authority } from './trust/ca/authority.js'
import { Returns } from './trust/ca/returns.js'
import { createUnlockKey } from './trust/keys/unlock-key.js'
import { createForkControl } from './stack-copies/fork/requests.js'

export interface ServiceDeps {
  identity: IdentitySource
  store: Store
  raft: RaftGroup
  leadership: LeaderTracker
  connections: { to(address: string): Transport }
  probeNode?: ProbeNode | undefined
  probeHost?: ProbeHost | undefined
  alertSender?: AlertSender | undefined
  openCatalog?: OpenCatalog | undefined
  askSites?: AskSites | undefined
  usageDirectory?: string | undefined
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}

/** The services of a manager, for other nodes and for its own process. */
export interface ManagerServices {
  /** For the server on the cluster's port. */
  methods: ServedMethod[]
  /** The control API, served by the leader. */
  control: Control
  /** The certificate authority, served by the leader. A leader needs no valid certificate to ask itself. */
  ca: Client<CaMethods>
  returns: Returns
  /** Runs while this manager leads. */
  dispatcher: Dispatcher
  /** Runs while this manager leads. */
  logBroker: LogBroker
  health: Health
  /** The caller disposes of it. */
  usage: ClusterUsage
  /** The caller disposes of it. */
  writes: WriteOnce
}

/** Creates the services of a manager. Calls that only the leader can answer are forwarded to it. */
export function createServices(deps: ServiceDeps): ManagerServices {
  const { identity, store, raft, leadership, clock, rng, ids, log, alertSender, openCatalog, askSites } = deps
  const logBroker = new LogBroker({ store, clock, ids })
  const dispatcher = new Dispatcher({
    store,
    clock,
    rng,
    ids,
    log: log.child({ part: 'dispatcher' }),
    nodeId: identity.current().nodeId,
    probeNode: deps.probeNode,
    probeHost: deps.probeHost,
    keepSurvivingTask,
    confirmLead: async () => {
      await raft.confirmRead()
      // A follower can confirm a read too.
      if (!raft.node?.isLeader) throw unavailable('this manager is no longer the leader')
    },
  })
  const writes = new WriteOnce(deps)
  const controlCalls = confirmReads(
    controlService,
    writes.guard(controlService, (guarded) =>
      controlHandlers(
        createLeaderControl(
          { store: guarded, clock, ids, membership: raft, alertSender, openCatalog, askSites },
          dispatcher,
          logBroker,
        ),
      ),
    ),
    () => raft.confirmRead(),
    clock,
  )
  // Nodes delete what this answer leaves out, so it must not come from a leader that has been replaced.
  const { listNeeds } = confirmReads(dispatcherService, dispatcher.handlers, () => raft.confirmRead(), clock)
  const caCalls = new Authority({ store, clock, ids }).handlers()
  const returns = new Returns({ ...deps, log: log.child({ part: 'returns' }) })
  const raftCalls = raftHandlers(
    () => raft.node,
    (nodeId) => {
      const view = store.view()
      assertManager(view.get('node', nodeId), nodeId)
      checkNodeMayManage(view, view.get('node', nodeId))
    },
    () => raft.joinedSoon(),
    (nodeId) => refuseWorkerInRaft(nodeId, { store, leaderId: raft.node?.leader()?.nodeId }),
  )
  const usage = new ClusterUsage({ ...deps, log: log.child({ part: 'usage' }), nodeId: identity.current().nodeId })
  const health = new Health()
  health.set('raft', 'notServing')

  const leader = new LeaderRouter(deps)
  const self = (): Caller => {
    const { nodeId, clusterId } = identity.current()
    return { nodeId, clusterId, role: 'manager' }
  }
  const exclusionOf = (nodeId: string): string | undefined => demotionReason(nodeId, { store, raft, leadership })
  const managersOnly = (methods: ServedMethod[]): ServedMethod[] => refuseDemotedManagers(methods, exclusionOf)
  // Raft's own messages are for this member. The leader decides who joins and leaves.
  const forMember = servedMethods(raftService, raftCalls).filter((served) => !changesMembers(served))
  return {
    methods: [
      // An only member takes no messages of others, but answers them: its disk may be older than their promotion.
      ...refuseDemotedManagers(forMember.filter(carriesMessages), (nodeId) =>
        raft.members().length === 1 ? undefined : exclusionOf(nodeId),
      ),
      ...managersOnly([
        ...forMember.filter((served) => !carriesMessages(served)),
        ...leader.serveOrForward(raftService, raftCalls).filter(changesMembers),
        ...leader.serveOrForward(controlService, controlCalls),
        ...leader.serveOrForward(caService, caCalls),
        ...leader.serveAnywhereWithoutLeader(returnService, returns.handlers()),
        ...leader.serveOrForward(dispatcherService, { ...dispatcher.handlers, listNeeds }),
        ...leader.serveOrForward(imagesService, dispatcher.images.handlers),
        ...leader.serveOrForward(logBrokerService, logBroker.agentHandlers),
        ...leader.serveOrForward(logsService, logBroker.logsHandlers),
        ...servedMethods(usageService, usage.handlers),
      ]),
      ...servedMethods(healthService, health.handlers),
    ],
    control: withSpecGate(controlClient(leader.client(controlService, controlCalls, self, writes)), store),
    ca: leader.client(caService, caCalls, self),
    returns,
    dispatcher,
    logBroker,
    health,
    usage,
    writes,
  }
}

function createLeaderControl(
  deps: Pick<ControlDeps, 'store' | 'clock' | 'ids' | 'membership' | 'alertSender' | 'openCatalog' | 'askSites'>,
  dispatcher: Dispatcher,
  logBroker: LogBroker,
): Control {
  const askNode: ControlDeps['askNode'] = (...question) => dispatcher.ask(...question)
  const changeDeps = { ...deps, askNode, images: dispatcher.images }
  const controlDeps: ControlDeps = {
    ...changeDeps,
    restores: { ...createMomentControl(changeDeps), ...createForkControl(changeDeps) },
    secrets: { mintJoinToken: createJoinToken, mintUnlockKey: createUnlockKey },
    serviceLogs: (selector, options, signal) => logBroker.serviceLogs(selector, options, signal),
    mergedLogs: (selector, options, signal) => logBroker.mergedLogs(selector, options, signal),
    ...createChangeControl(changeDeps),
  }
  return createControl(controlDeps)
}

const carriesMessages = ({ path }: ServedMethod): boolean => /\/Send$/i.test(path)
const changesMembers = ({ path }: ServedMethod): boolean => /\/(Join|Leave)$/i.test(path)
