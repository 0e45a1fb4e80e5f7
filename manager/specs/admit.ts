import type { StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { settingFaults } from '#model/settings/faults.js'
import { lostSettings } from '#model/settings/lost.js'
import { settingWarnings } from '#model/settings/warnings.js'
import type { Rights } from '#model/access/user.js'
import { withoutForgedMarks } from '#model/jobs/helper-job.js'
import { withoutSchedules } from './access/backups.js'
import { isSameRevision } from '../stacks/rules/same-revision.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'
import { checkNetworkPrefixes, checkServiceAccess } from './access/services.js'
import { checkAutoscale } from './autoscale.js'
import { checkBackupLabels, checkBackupSecrets } from './backups.js'
import { checkCanary } from './canaries.js'
import type { Check, CheckContext, FormCheck } from './check.js'
import { closedPortWarnings } from './rules/closed-ports.js'
import { checkCopyLabels, failoverWarnings } from './copies.js'
import { dockerSocketWarnings } from './docker-socket.js'
import { followWarnings } from './followed-images.js'
import { hostnameWarnings } from './hostnames.js'
import { routeFormChecks, routeSecretChecks, routeWarnings } from './http-routes.js'
import { networkChecks, withNetworkIds } from './networks.js'
import { olderSecretWarnings } from './older-secrets.js'
import { lostRestrictions, portChangeWarnings, withoutPortLabel, withPrivatePorts } from './private-ports.js'
import { checkRouteBypasses } from './route-bypasses.js'
import { routeConflictChecks } from './route-conflicts.js'
import { checkScheduleLabels, checkScheduleRemoval } from './schedule.js'
import {
  checkFilesExist,
  checkIngress,
  checkPorts,
  checkRestoredReferences,
  checkSameService,
  checkStartOrder,
} from './service-conflicts.js'
import { checkName, serviceChecks } from './service-validate.js'
import { settleContainerNames, sharedAliasWarnings } from './shared-names.js'
import { sharedVolumeWarnings } from './shared-volumes.js'
import { checkShippedFiles } from './shipped-files.js'
import { checkSealedNetworks } from './sealed.js'

/** Whether the spec makes sense by itself. */
const formChecks: readonly FormCheck[] = [
  ...serviceChecks,
  settingFaults,
  ...routeFormChecks,
  checkAutoscale,
  checkCanary,
  checkCopyLabels,
]

/** In a rollback these checks only warn, because a rollback is how users get out of a bad update. */
const mendableChecks: readonly Check[] = [...routeSecretChecks, checkBackupSecrets, checkStartOrder, checkRouteBypasses]

/** Whether it fits the service that is to get it, and the rest of the swarm. */
const fitChecks: readonly Check[] = [
  checkSameService,
  checkRestoredReferences,
  ...networkChecks,
  checkSealedNetworks,
  checkIngress,
  checkPorts,
  ...routeConflictChecks,
  checkFilesExist,
  checkShippedFiles,
  ...mendableChecks,
  checkScheduleRemoval,
]

/** Every spec passes these, in this order. */
const checks: readonly Check[] = [checkName, ...formChecks, checkBackupLabels, checkScheduleLabels, ...fitChecks]

/** How many of a service's old faults one answer names, and how many new ones. */
const namedFaultsMax = 10

export interface Candidate extends Omit<CheckContext, 'tx'> {
  spec: ServiceSpec
  actor: Actor
  /** For a `pre_start` job, the service from whose spec it is made. */
  owner?: Service | undefined
  isFromFile?: boolean
  isRestore?: boolean
  /** Going back has kept ports or routes closed, which other settings of the spec may need. */
  isNarrowed?: boolean
}

export interface Admitted {
  /** As it is stored: with ids for its networks. */
  spec: ServiceSpec
  /** The routes and protections that the service has, and the spec lacks or, after a rollback, cannot use. */
  losses: string[]
  /** The losses, and what else the user should know. */
  warnings: string[]
}

/**
 * Decides whether a service may have a spec. Throws the first fault that is new. One that the stored spec has too is only
 * a warning: the swarm or its checks have changed since, and the service must still restart, scale and be corrected.
 * Before that, it throws all that the actor has no right to, new or not.
 */
export function admit(tx: WriteTx, candidate: Candidate): Admitted {
  const { spec: given, owner, actor, isFromFile, isRestore, isNarrowed, ...rest } = candidate
  const context = { tx, ...rest }
  const old = rest.present?.spec
  checkNetworkPrefixes(tx, actor, given)
  const whole = owner ? withoutPortLabel(given) : withPrivatePorts(given, rest.isRollback ? undefined : old)
  const asked = withNetworkIds(tx, whole)
  // A derived job has nothing that its service lacks, except labels that only skep may set.
  const checked = owner ? { ...owner.spec, task: withoutSchedules(owner.spec.task) } : asked
  checkServiceAccess(tx, actor, checked, owner ?? rest.present)
  const rights = rightsOf(tx, actor)
  const { spec, withheld, doubled } = settleContainerNames(
    owner ? asked : withoutForgedMarks(asked, old),
    context,
    rights,
  )
  const stored = old ?? owner?.spec
  // The form of a restored or derived spec was accepted once, but its ports or secrets may be gone by now.
  const isFormAccepted = rest.isRollback || isNarrowed || owner !== undefined
  const [kept, gained] = [new Set<string>(), new Set<string>()]
  for (const check of checks) {
    let known: Set<string> | undefined
    for (const fault of check(spec, context)) {
      known ??= new Set(stored && messagesOf(check(stored, context)))
      // A backup may be from the time when a volume could have a repository of its own, or a protected route an open port.
      const isSaved = isRestore && (check === checkBackupLabels || check === checkRouteBypasses)
      const isOld = isSaved || known.has(fault.message) || (isFormAccepted && !fitChecks.includes(check))
      if (!isOld && !(rest.isRollback && mendableChecks.includes(check))) throw fault
      const [faults, what] = isOld
        ? [kept, 'keeps a fault that it had before']
        : [gained, 'has a fault after the rollback']
      if (faults.size < namedFaultsMax) faults.add(`service ${spec.name} ${what}: ${fault.message}`)
    }
  }
  // A deployment sends all services of its file. Those that it leaves as they are have no news.
  const isUnchanged = old !== undefined && isSameRevision(old, spec)
  if (isUnchanged) kept.clear()
  // A mark of a helper job gets its warning, although it is dropped.
  const asChecked = { ...spec, labels: { ...asked.labels, ...spec.labels } }
  const said = old ? lastingWarnings(tx.base, old, rights) : []
  const ofSecrets = old && rest.isRollback ? olderSecretWarnings(tx, old, spec) : []
  const losses = [
    ...(old ? [...lostSettings(old, spec, isFromFile), ...lostRestrictions(old, spec)] : []),
    ...gained,
    ...ofSecrets,
  ]
  return {
    spec,
    losses,
    warnings: [
      ...losses,
      ...(old ? portChangeWarnings(old, given, spec) : []),
      ...(isUnchanged ? [] : withheld),
      ...(isFromFile ? doubled : []),
      ...lastingWarnings(tx, asChecked, rights, rest.alongside).filter((warning) => !said.includes(warning)),
      ...kept,
    ],
  }
}

/** These hold as long as the spec does, so only the write that brings their cause gets them. */
function lastingWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  rights: Rights,
  alongside?: CheckContext['alongside'],
): string[] {
  return [
    ...settingWarnings(spec),
    ...hostnameWarnings(spec, { tx, alongside }, rights),
    ...sharedAliasWarnings(tx, spec, rights),
    ...sharedVolumeWarnings(tx, spec, rights),
    ...routeWarnings(tx, spec),
    ...closedPortWarnings(tx, spec),
    ...dockerSocketWarnings(tx, spec),
    ...followWarnings(tx, spec),
    ...failoverWarnings(tx, spec),
  ]
}

/** Whether a spec can be read at all, for work that comes before its admission. */
export function isWellFormed(spec: ServiceSpec): boolean {
  const essential = withPrivatePorts(spec)
  return formChecks.every((check) => messagesOf(check(essential, undefined)).length === 0)
}

/** Why the spec that a service has would not be admitted today. */
export function faultsOf(tx: ReadTx, present: Service, nowMs: number): string[] {
  const context = { tx, nowMs, id: present.id, present, isRollback: false }
  return checks.flatMap((check) => messagesOf(check(present.spec, context)))
}

function messagesOf(faults: Iterable<StatusError>): string[] {
  return Array.from(faults, ({ message }) => message)
}
