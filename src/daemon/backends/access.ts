import type { AccessBackend, OwnedKind, OwnedObjects } from '#api/access/backend.js'
import { must } from '#base/assert.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { kindOf, unavailable } from '#base/errors.js'
import { hideNames } from '#manager/control/hidden-names.js'
import { listRoutes } from '#manager/http/status.js'
import type { Manager } from '#manager/manager.js'
import { checkBackupUse } from '#manager/specs/access/backup-use.js'
import { buildLimitsOf } from '#manager/specs/access/builds.js'
import { describeRisk } from '#manager/specs/access/grant-risks.js'
import { imageAccess, isGranted, ownerOfTask, stacksWithVolume } from '#manager/specs/access/owners.js'
import { ownerOf } from '#manager/stacks/rules/owner.js'
import { checkMayEnter, checkServiceAccess } from '#manager/specs/access/services.js'
import { findOwnedSinceMs } from '#manager/stack-copies/rules/removed-stacks.js'
import { listStackOperations } from '#manager/operations/list.js'
import { checkMayPurgeVolume, checkRemoval, describeRemoved } from '#manager/stacks/removal.js'
import { resolve } from '#manager/store/resolve.js'
import { runSteps } from '#manager/store/steps.js'
import type { ReadTx } from '#manager/store/store.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { namesOf, routeAddress } from '#model/http/http-route.js'
import { locateCurrentTask } from '#node/remote-nodes.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { compileLinePattern } from '#sys/line-pattern.js'

const catchUpMaxMs = 10_000

type Owned = OwnedObjects[keyof OwnedObjects]

export function accessBackend(swarm: Pick<SwarmNode, 'membership' | 'control'>, clock: Clock): AccessBackend {
  const requireManager = (): Manager => {
    // This throws the reason if the node is no manager.
    swarm.control()
    return must(swarm.membership?.manager, 'a node with the control API has a manager')
  }
  const view = (): ReadTx => requireManager().store.view()
  const catchUp = async (): Promise<ReadTx> => {
    const late = (): Error => unavailable('this manager does not hear from the leader')
    await withTimeout(clock, catchUpMaxMs, requireManager().raft.confirmRead(), late)
    return view()
  }
  const findOwner = (object: Owned): string | undefined =>
    'serviceAnnotations' in object ? ownerOfTask(view(), object) : ownerOf(view(), object)
  return {
    async find<K extends keyof OwnedObjects>(kind: K, ref: string) {
      const find = (): OwnedObjects[K] => resolve<keyof OwnedObjects>(view(), kind, ref) as OwnedObjects[K]
      try {
        return find()
      } catch (thrown) {
        if (kindOf(thrown) !== 'notFound') throw thrown
      }
      await catchUp()
      return find()
    },
    locateTask: async (ref) => locateCurrentTask(requireManager(), swarm.membership?.identity.nodeId ?? '', ref, clock),
    ownerOf: findOwner,
    listOwners: (kind, ref) => listObjects(view(), kind, ref).flatMap((object) => findOwner(object) ?? []),
    isGranted: (stacks, kind, name) => isGranted(view(), stacks, kind, name),
    imageAccess: (stacks, name) => imageAccess(view(), stacks, name),
    checkMayEnter: (actor, task) => checkMayEnter(view(), actor, task),
    checkMayWrite: (actor, service, spec) => checkServiceAccess(view(), actor, spec, service),
    listStacksWithVolume: (name) => stacksWithVolume(view(), name),
    checkBackupUse: (use) => checkBackupUse(view(), use),
    hideNames: (rights, text) => hideNames(view(), rights, text),
    checkRemoval: async (stack) => checkRemoval(await catchUp(), stack),
    checkMayPurgeVolume: async (actor, volume) => checkMayPurgeVolume(await catchUp(), volume, actor),
    describeRemoved: (stack, actor) => describeRemoved(view(), stack, actor),
    async listStackOperations(actor) {
      const steps = listStackOperations(await catchUp(), actor, clock.nowMs())
      return runSteps(steps, clock, () => requireManager().store.nextTurn())
    },
    findOwnedSinceMs: (stack, user) => findOwnedSinceMs(view(), stack, user),
    async judgeGrants() {
      const tx = await catchUp()
      return (stack, grant) => describeRisk(tx, stack, grant, { namesStacks: true })
    },
    compilePattern: compileLinePattern,
    buildLimitsOf: (actor) => buildLimitsOf(view(), actor),
  }
}

/** The object with this id or name, or the services and tasks that use a volume or route. */
function listObjects(tx: ReadTx, kind: OwnedKind, ref: string): Owned[] {
  if (ref === '') return []
  if (kind === 'route')
    return listRoutes(tx)
      .filter(({ route }) => routeAddress(route) === ref || namesOf(route).includes(ref))
      .map(({ service }) => service)
  if (kind === 'volume') {
    const locations = tx.byIdPrefix('volumeLocation', volumeLocationId(ref), Infinity)
    return [
      ...tx.tasksWithLocalVolume(ref),
      ...locations.flatMap(({ serviceId }) => tx.get('service', serviceId) ?? []),
    ]
  }
  const found = tx.get(kind, ref) ?? (kind === 'task' ? undefined : tx.byName(kind, ref))
  return found ? [found] : []
}
