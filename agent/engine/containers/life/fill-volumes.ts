import { lstatSync } from 'node:fs'
import { kindOf } from '#base/errors.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { createUserNamespace, hasHostOwners, plannedUsers } from '../user-namespaces.js'
import type { UserNamespace } from '../../kernel/user-namespace.js'
import type { VolumeFolder } from '../../volume/volume-folder.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'

/**
 * Fills the empty volumes of a new container with the image's content at their paths. As in Docker, this does not wait
 * for the first start: other containers may use the volumes earlier, and a container that only holds data never starts.
 */
export async function fillVolumes(context: EngineContext, { id, record }: Container): Promise<void> {
  const waiting = record.mounts.filter(({ copyUp, name }) => copyUp && name !== undefined)
  const users = plannedUsers(context, record)
  const ofHost = users ? waiting.filter((mount) => hasHostOwners(context, mount)) : []
  await fillFromRoot(
    context,
    id,
    waiting.filter((mount) => !ofHost.includes(mount)),
  )
  if (!users || ofHost.length === 0) return
  // With the image's own owners, a setuid program in it would belong to the host's root.
  using namespace = await createUserNamespace(users, context.paths.execRoot)
  await fillFromRoot(context, id, ofHost, namespace)
}

async function fillFromRoot(
  context: EngineContext,
  id: string,
  waiting: readonly MountRecord[],
  user?: UserNamespace,
): Promise<void> {
  if (waiting.length === 0) return
  const rootfs = await context.rootfs.mount(id, user)
  try {
    for (const mount of waiting) {
      const { name = '' } = mount
      if (folderInImage(rootfs, mount))
        await context.volumes.use(name, id, (folder) => fillVolume(context, mount, folder, rootfs), {
          acceptsStandIn: true,
        })
      mount.copyUp = false
    }
  } finally {
    context.rootfs.unmount(id)
  }
}

/**
 * Fills one volume, which is mounted at `folder`. The container does not run, and its root is at `rootfs`.
 */
export async function fillVolume(
  context: EngineContext,
  mount: MountRecord,
  folder: VolumeFolder,
  rootfs: string,
): Promise<void> {
  const { subpath = '' } = mount
  const source = folderInImage(rootfs, mount)
  if (source === undefined) return
  try {
    const isPart = folder.path !== '' || subpath !== ''
    const { path } = isPart ? await context.files.findBelow(folder.root, folder.path, subpath) : folder
    await context.volumes.copyUp(mount.name ?? '', source, { root: folder.root, path })
  } catch (thrown) {
    // The volume has no such directory. The start of the container fails with that reason.
    if (kindOf(thrown) !== 'notFound') throw thrown
  }
}

/** Runs `act` with the image's directory at the mount's path, as `fillVolumes` would copy it. */
export function withImageFolder<T>(
  context: EngineContext,
  container: Container,
  mount: MountRecord,
  act: (source: string | undefined) => Promise<T>,
): Promise<T> {
  return container.exclusive(async () => {
    const { id, record, isUp } = container
    const users = !isUp && hasHostOwners(context, mount) ? plannedUsers(context, record) : undefined
    using namespace = users ? await createUserNamespace(users, context.paths.execRoot) : undefined
    const rootfs = await context.rootfs.mount(id, namespace)
    try {
      return await act(folderInImage(rootfs, mount))
    } finally {
      if (!isUp) context.rootfs.unmount(id)
    }
  })
}

function folderInImage(rootfs: string, { destination }: MountRecord): string | undefined {
  const path = resolveInRoot(rootfs, destination)
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() ? path : undefined
}
