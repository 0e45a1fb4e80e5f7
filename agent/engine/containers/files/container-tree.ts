import type { ProcessIdentity } from '../../kernel/process.js'
import { resolveInTree, HeldFolder, type Tree } from '../../snapshot/held-folder.js'
import { byteString } from '../../snapshot/paths.js'
import type { VolumeFolder } from '../../volume/volume-folder.js'
import { kindOf, unavailable } from '#base/errors.js'
import type { Container } from '../container.js'
import type { ContainerRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { hasHostOwners, plannedUsers } from '../user-namespaces.js'
import { keptEtcFiles } from './etc-files.js'
import type { TreePlan } from './tree-files.js'
import { makeWorkingFolder } from './working-folder.js'

/** A container's files, available until disposed. */
export interface ContainerTree extends AsyncDisposable {
  plan: TreePlan
  /** Whether its processes run and can change the files. */
  running: boolean
}

/**
 * The files of a container, with its volumes unless only the root file system is requested. For a running container,
 * they are what its first process sees. A stopped one is mounted, and cannot be started until this is disposed. `ref`
 * is the caller's name for it.
 */
export function openContainerTree(
  context: EngineContext,
  container: Container,
  ref: string,
  rootOnly = false,
): Promise<ContainerTree> {
  return new Promise((resolve, reject) => {
    const work = async (): Promise<void> => {
      if (container.isUp) {
        const { process } = container.record.state
        if (!process) throw unavailable(`container ${ref} ended just now; try again`)
        const root = rootOnly ? { root: await context.rootfs.mount(container.id) } : rootOf(process)
        const { idMapping: users } = container.record.state
        const plan = planOf(container, ref, { ...root, ...(users && { users }) })
        resolve({
          plan,
          running: true,
          [Symbol.asyncDispose]: await keepVolumes(context, rootOnly ? [] : container.record.mounts),
        })
        return
      }
      await new Promise<void>((done, failed) => {
        openStopped(context, container, ref, rootOnly, done).then(resolve, failed)
      })
    }
    container.exclusive(work).catch(reject)
  })
}

/** A plugin would unmount the volumes if the container ended during a copy. Returns what lets them go. */
async function keepVolumes(
  { volumes, log }: EngineContext,
  mounts: ContainerRecord['mounts'],
): Promise<() => Promise<void>> {
  const kept: AsyncDisposable[] = []
  // The container has them mounted, so the copy works without a plugin that fails.
  const logFailure = (err: unknown): void =>
    log.warn('a plugin failed to mount or unmount a volume for a copy', { err })
  for (const { type, name } of mounts)
    if (type === 'volume' && name !== undefined)
      await volumes.keepMounted(name).then((one) => kept.push(one), logFailure)
  return async () => {
    for (const one of kept.splice(0)) await one[Symbol.asyncDispose]().then(undefined, logFailure)
  }
}

function planOf(
  { record: { mounts, hostConfig } }: Container,
  name: string,
  files: Pick<TreePlan, 'root' | 'process'> & Partial<TreePlan>,
): TreePlan {
  const writable = {
    root: !hostConfig.ReadonlyRootfs,
    mounts: mounts.map(({ destination, readWrite }) => ({ destination, readWrite })),
  }
  return { name, covers: [], writable, ...files }
}

const rootOf = (process: ProcessIdentity) => ({ root: `/proc/${process.pid}/root`, process })

function isThere(tree: Tree, path: string): boolean {
  try {
    resolveInTree(tree, byteString(path), true)[Symbol.dispose]()
    return true
  } catch {
    return false
  }
}

/** Files that a container has from its creation on, although only the first start needs them. */
function completeFiles(rootfs: string, { mounts, config }: ContainerRecord): void {
  try {
    makeWorkingFolder(
      rootfs,
      mounts.map(({ destination }) => destination),
      config.WorkingDir,
    )
  } catch (thrown) {
    // Another kind of file has this path. The start will report it.
    if (kindOf(thrown) !== 'invalid') throw thrown
  }
}

async function openStopped(
  context: EngineContext,
  container: Container,
  ref: string,
  rootOnly: boolean,
  done: () => void,
): Promise<ContainerTree> {
  const { id, record } = container
  const covers: TreePlan['covers'][number][] = []
  const acquired: string[] = []
  const layers: string[] = []
  container.isTakenDown = false
  const close = async (): Promise<void> => {
    context.rootfs.unmount(id)
    for (const layer of layers.splice(0)) context.rootfs.unmount(layer)
    for (const name of acquired.splice(0)) await context.volumes.release(name, id)
    done()
  }
  try {
    const root = await context.rootfs.mount(id)
    if (record.state.status === 'created') completeFiles(root, record)
    if (!rootOnly) {
      using folder = HeldFolder.open(root)
      const inImage = (path: string): boolean => isThere({ root: folder, covers: new Map() }, path)
      covers.push(...keptEtcFiles(context, container, inImage))
    }
    for (const mount of rootOnly ? [] : record.mounts) {
      if (mount.type === 'tmpfs') continue
      let folder: VolumeFolder = { root: mount.source, path: '' }
      if (mount.name !== undefined) {
        folder = await context.volumes.acquire(mount.name, id)
        acquired.push(mount.name)
      } else if (mount.image) {
        folder = { root: await context.rootfs.mount(mount.image.layer), path: '' }
        layers.push(mount.image.layer)
      }
      const { root: source, path } = folder
      const { destination: target, subpath } = mount
      const users = hasHostOwners(context, mount) ? plannedUsers(context, record) : undefined
      covers.push({
        target,
        source,
        ...(path !== '' && { path }),
        ...(subpath && { subpath }),
        ...(users && { users }),
      })
    }
    return { plan: planOf(container, ref, { root, covers }), running: false, [Symbol.asyncDispose]: close }
  } catch (thrown) {
    await close()
    throw thrown
  }
}
