import type { BackupJobKind } from '#model/backups/backup-jobs.js'
import type { ServiceSpec } from '#model/service.js'
import { admin, specOf, withTask, World } from './world.js'

const on = (node: string) => withTask({ Placement: { Constraints: [`node.id==${node}`] } })

/** A stack with data on two nodes. */
export const shopOf = (version: number): ServiceSpec[] => [
  specOf('shop_db', `db:${version}`, ['shop_data'], on('n1')),
  specOf('shop_files', `files:${version}`, ['/srv/files'], on('n2')),
]

/** Deploys as `skep deploy` does, waits for the verdict and for any automatic rollback, and then writes the word. */
export async function deployAndWrite(world: World, services: ServiceSpec[], word: string): Promise<void> {
  await world.deploy(services, { defaults: true, prune: true })
  const isRunning = (): boolean => world.view.get('stack', 'shop')?.revisions.at(-1)?.outcome === 'running'
  for (let round = 0; round < 40 && isRunning(); round++) await world.manager.pass(5_000, 5_000)
  world.starts.clear()
  world.write(word)
}

/** A stack that has written `monday` in its first revision, and `tuesday` in its second. */
export async function deployTwice(first = shopOf(1), second = shopOf(2), nodes = 2): Promise<World> {
  const world = await World.create(nodes)
  await deployAndWrite(world, first, 'monday')
  await deployAndWrite(world, second, 'tuesday')
  return world
}

export const planRollback = (world: World, revision = 0, actor = admin) =>
  world.plan({ rollback: { revision, planId: '' } }, actor)

export async function startRollback(world: World, revision = 0, actor = admin): Promise<void> {
  const { id: planId } = await planRollback(world, revision, actor)
  world.starts.clear()
  await world.control.restoreStack({ stack: 'shop', original: 'shop', at: '', rollback: { revision, planId } }, actor)
}

/** Returns the outcome, and what the new tasks have found. */
export async function rollBack(world: World, revision = 0, actor = admin): Promise<string[]> {
  await startRollback(world, revision, actor)
  return [await world.finish(), ...world.listStarts()]
}

export const undoRollback = (world: World): Promise<string[]> =>
  rollBack(world, world.view.get('stack', 'shop')?.revisions.at(-2)?.number)

/** Starts a rollback, and holds it up before a job of the node. Returns the function that lets it go on. */
export async function rollBackUpTo(world: World, job: BackupJobKind, nodeId: string): Promise<() => void> {
  let release = (): void => undefined
  const released = new Promise<void>((resolve) => (release = resolve))
  world.beforeJob = (kind, id) => (kind === job && id === nodeId ? released : undefined)
  await startRollback(world)
  await world.manager.pass(2_000, 1_000)
  return release
}
