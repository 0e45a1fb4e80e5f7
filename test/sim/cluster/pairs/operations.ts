/* Asks for each operation of the table, as its user would. */
import type { ActivityKind } from '#manager/stacks/rules/operations/activities.js'
import type { Operation } from '#manager/stacks/rules/operations/table.js'
import type { Actor } from '#model/access/actor.js'
import { isPreparing } from '#model/backups/stack-restore.js'
import type { Control } from '#model/control.js'
import { hasFailedDisk } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { withContainer } from '../specs.js'
import { stack, volume, withReplicas, type Need, type Shop } from './shop.js'

export interface Progress {
  /** Whether it has done what a wait would put off. */
  hasActed(): boolean
  /** It is true at some time. */
  hasSucceeded(): boolean
  /** Takes it back once it has acted, if the stack would otherwise never come to rest. */
  end?(): Promise<unknown>
}

interface Scene {
  needs?: Need[]
  /** Set if only a new leader notices at once that the operation is due. */
  needsNewLeader?: true
  /** The operation of which this one is a part. */
  partOf?: Operation
  /** The request is refused for a reason of its own during these. */
  impossibleDuring?: ActivityKind[]
  /** Throws the refusal. */
  start(shop: Shop): Promise<Progress>
}

const person: Actor = { kind: 'tls', name: 'second' }
const toNew = (shop: Shop) => (spec: ServiceSpec) => shop.withVersion(spec, 'new')

/** A rollback that changes nothing is in nobody's way. */
const otherRevision = (shop: Shop): number => (shop.revisions.at(-1)?.rollbackTo === 1 ? 2 : 1)

/** `hasSucceeded` is by default the verdict on its revision. */
async function makeRevision(
  shop: Shop,
  actorName: string,
  request: (control: Control) => Promise<unknown>,
  hasSucceeded?: () => boolean,
): Promise<Progress> {
  const before = shop.revisions.at(-1)?.number ?? 0
  const find = () =>
    shop.revisions.find(({ number, actor }) => number > before && 'name' in actor && actor.name === actorName)
  await shop.call(request)
  return { hasActed: () => find() !== undefined, hasSucceeded: hasSucceeded ?? (() => find()?.outcome === 'completed') }
}

/** A restore puts a followed stack on hold, which its owner ends. */
async function follow(
  shop: Shop,
  actorName: string,
  publish: (control: Control) => Promise<unknown>,
): Promise<Progress> {
  await shop.call((control) => control.holdStack(stack, undefined))
  return makeRevision(shop, actorName, publish)
}

async function restore(shop: Shop, request: (control: Control) => Promise<string>): Promise<Progress> {
  const id = await shop.call(request)
  return {
    hasActed: () => !isPreparing(shop.findRestore(id)?.phase ?? 'planning'),
    hasSucceeded: () => shop.findRestore(id)?.phase === 'done',
  }
}

function awaitMove(shop: Shop, id: string): Progress {
  const isDone = (): boolean => shop.view.get('volumeMove', id)?.phase === 'done'
  return { hasActed: isDone, hasSucceeded: isDone }
}

const whenTrue = (isDone: () => boolean): Progress => ({ hasActed: isDone, hasSucceeded: isDone })
const awaitRemoval = (shop: Shop): Progress => whenTrue(() => !shop.view.byName('service', 'shop_db'))

export const operations: Record<Operation, Scene> = {
  deployment: {
    start: (shop) =>
      makeRevision(
        shop,
        'second',
        (control) => shop.deploy(control, { app: toNew(shop) }, person),
        () => shop.runs('app', 'new'),
      ),
  },
  'service-change': {
    start: (shop) =>
      makeRevision(
        shop,
        'second',
        (control) => shop.update(control, 'app', toNew(shop), person),
        () => shop.runs('app', 'new'),
      ),
  },
  scaling: {
    start: (shop) => makeRevision(shop, 'second', (control) => shop.update(control, 'app', withReplicas(2), person)),
  },
  stop: {
    async start(shop) {
      const name = shop.view.byName('service', 'shop_app')?.stop ? 'web' : 'app'
      const progress = await makeRevision(
        shop,
        'second',
        (control) => shop.switch(control, 'stop', person, name),
        () => true,
      )
      const hasActed = (): boolean => progress.hasActed() && !shop.hasLiveTask(name)
      return { ...progress, hasActed, end: () => shop.call((control) => shop.switch(control, 'start', person, name)) }
    },
  },
  'followed-commit': {
    needs: ['git'],
    start: (shop) =>
      follow(shop, 'git', (control) =>
        shop.push(control, 'new', { app: (spec) => withContainer(spec, { env: ['COMMIT=new'] }) }),
      ),
  },
  'followed-image': {
    needs: ['images'],
    needsNewLeader: true,
    start: (shop) => follow(shop, 'image', async () => shop.outside.versions.set('app:shop_app', 'new')),
  },
  rollback: {
    start: (shop) =>
      makeRevision(shop, 'second', (control) => shop.apply(control, { rollbackTo: otherRevision(shop) }, person)),
  },
  'service-rollback': {
    // A restore creates the services again, without a previous version.
    impossibleDuring: ['swap', 'stuck-swap', 'head-start', 'half-restored'],
    start: (shop) =>
      makeRevision(shop, 'second', async (control) => {
        const { id, meta, spec } = await control.getService('shop_app')
        const request = { services: [spec], rolledBackServices: [spec.name] }
        await control.updateService(id, meta.version, spec, true, person).catch(shop.agreeTo(control, request, person))
      }),
  },
  // This is the request of the leader's loop, which makes it only while a failed revision is the newest.
  'automatic-rollback': {
    start: (shop) =>
      makeRevision(shop, 'rollback', (control) =>
        shop.apply(control, { rollbackTo: otherRevision(shop) }, { kind: 'loop', name: 'rollback' }),
      ),
  },
  snapshot: {
    partOf: 'deployment',
    async start(shop) {
      shop.insistsOnSnapshot = true
      await shop.call((control) => shop.deploy(control, { db: toNew(shop) }))
      return whenTrue(() => shop.runs('db', 'new'))
    },
  },
  backup: {
    needs: ['backup'],
    async start(shop) {
      const earlierId = shop.backupId
      await shop.call((control) => control.requestBackups([stack]))
      return whenTrue(() => shop.backupId !== earlierId)
    },
  },
  test: {
    needs: ['backup'],
    async start(shop) {
      await shop.call((control) => control.requestDrill(stack))
      return whenTrue(() => shop.view.get('backupDrill', stack)?.last?.outcome === 'passed')
    },
  },
  copy: { needs: ['backup'], start: (shop) => restore(shop, (control) => shop.restore(control, 'second')) },
  fork: { start: (shop) => restore(shop, (control) => shop.fork(control, 'second')) },
  restore: { needs: ['backup'], start: (shop) => restore(shop, (control) => shop.restore(control)) },
  'data-rollback': { start: (shop) => restore(shop, (control) => shop.rollBackData(control)) },
  // This is the managers' part, for a restore in place. The simulated nodes restore no single volumes.
  'volume-restore': {
    async start(shop) {
      const nodeId = shop.workers[0].name
      await shop.call((control) =>
        control.recordRestoredVolumes({ volumes: [volume], nodeId, backupNodeId: nodeId, momentMs: 0 }),
      )
      return whenTrue(() => true)
    },
  },
  move: { start: async (shop) => awaitMove(shop, await shop.call((control) => shop.move(control))) },
  failover: {
    needs: ['standby'],
    // The disk fails instead of the host, whose loss would end most activities by itself.
    async start(shop) {
      const [home] = shop.workers
      home.setDiskFailed(true)
      await shop.until('the disk is known to have failed', () => hasFailedDisk(shop.view.get('node', home.name)))
      try {
        return awaitMove(shop, (await shop.call((control) => control.promoteVolume({ volume }))).id)
      } finally {
        home.setDiskFailed(false)
      }
    },
  },
  removal: {
    async start(shop) {
      await shop.call((control) => shop.apply(control, { prune: true }))
      return awaitRemoval(shop)
    },
  },
  expiry: {
    needs: ['lifetime'],
    async start(shop) {
      // A hold would keep the stack.
      await shop.call((control) => control.holdStack(stack, undefined))
      return awaitRemoval(shop)
    },
  },
}
