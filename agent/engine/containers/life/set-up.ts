import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { conflict, internal, invalid, kindOf } from '#base/errors.js'
import { rootOwner } from '#model/containers/id-mapping.js'
import { readIfPresent } from '#sys/files.js'
import { creatingFor } from '../../kernel/file-owner.js'
import { kernelAtLeast } from '../../kernel/kernel-release.js'
import { listMounts, mount, MountFlag, unmountAll } from '../../kernel/mount.js'
import { identify, sendSignal, setOomScoreAdj } from '../../kernel/process.js'
import type { UserNamespace } from '../../kernel/user-namespace.js'
import { defaultShmBytes, type BundleMount } from '../../runtime/bundle/mounts.js'
import type { NamespaceChoice } from '../../runtime/bundle/namespaces.js'
import { checkProc } from '../../runtime/bundle/proc-mounts.js'
import { commandLine } from '../../runtime/bundle/process.js'
import type { OciSpec } from '../../runtime/bundle/spec.js'
import { groupPath } from '../../runtime/cgroup/cgroup.js'
import { removeFolder } from '../../runtime/remove-folder.js'
import type { VolumeFolder } from '../../volume/volume-folder.js'
import { completeRoot } from '../files/complete-root.js'
import { withImageMode } from '../files/tmpfs-mode.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { giveEtcFiles, updateLinkedHosts, writeEtcFiles } from '../files/etc-files.js'
import { findMountSource } from '../files/mount-source.js'
import { reachNamedPaths } from '../files/named-paths.js'
import { planNetwork } from '../net/network-plan.js'
import { hasHostOwners, openUserNamespace, plannedUsers } from '../user-namespaces.js'
import { signalNumber } from '../signals.js'
import { containerSpec } from './container-spec.js'
import { whileSourcesAnswer } from './silent-sources.js'
import { fillVolume, fillVolumes } from './fill-volumes.js'
import { takeCompanions, type WrittenFile } from './hand-on-companions.js'
import { prepareImageMount } from './image-mounts.js'
import { leaveCompanions } from './save-companions.js'
import { isLaidIntoVolume, layShippedVolume, leaveShippedVolumes } from './shipped-volumes.js'
import { removeStaged, StagedMounts } from './staged-mounts.js'
import { refreshPrograms, runtimeOf } from './installed-programs.js'
import { openStartNamespace } from './start-namespace.js'
import { findWriter } from './volume-writer.js'
import { checkParts, partOf, type VolumePart } from './volume-parts.js'

/** The first kernel with mount_setattr(2), which makes whole trees read-only. */
const mountSetattrKernel = '5.12'

/** Values that the steps of one start pass on. */
export interface StartDraft {
  rootfs: string
  mounts: BundleMount[]
  network: NamespaceChoice
  spec?: OciSpec
  /** Parts of volumes by their mount points. */
  parts: VolumePart[]
  writtenFiles: WrittenFile[]
  /** Set for a container whose users are others on the host. */
  user?: UserNamespace
  staged?: StagedMounts
}

/**
 * One thing that a running container needs. `down` undoes `up`, even if `up` was incomplete or done by an earlier
 * daemon, and may be repeated.
 */
export interface SetUpStep {
  name: string
  up(context: EngineContext, container: Container, draft: StartDraft): Promise<void> | void
  down(context: EngineContext, container: Container): Promise<void> | void
  /** Everything is removed when `down` returns. Its promise resolves when that is also stored. */
  downAtOnce?: true
}

const bundleFolder: SetUpStep = {
  name: 'bundle directory',
  up: (context, { id }) => {
    context.exitWatch.forget(id)
    removeFolder(context.paths.bundle(id))
    mkdirSync(context.paths.bundle(id), { recursive: true, mode: 0o711 })
    // The supervisor creates this file when memory runs out. Through the link, it appears in the watched directory.
    symlinkSync(context.exitWatch.outOfMemoryMark(id), join(context.paths.bundle(id), 'oom'))
  },
  down: (context, { id }) => removeFolder(context.paths.bundle(id)),
}

const userNamespace: SetUpStep = {
  name: 'user namespace',
  up: async (context, container, draft) => {
    const { state } = container.record
    delete state.idMapping
    const user = await openUserNamespace(context, container)
    if (!user) return
    state.idMapping = user.mapping
    draft.user = user
    draft.staged = StagedMounts.create(context.paths.stagedMounts(container.id), user, context.files)
  },
  down: (context, { id }) => removeStaged(context.paths.stagedMounts(id)),
}

const rootfs: SetUpStep = {
  name: 'root file system',
  up: async (context, container, draft) => {
    const { id } = container
    const { user, staged } = draft
    if (user) {
      // Volumes are filled with the image's owners, which the mount for the start hides.
      await fillVolumes(context, container)
      context.rootfs.unmount(id)
    }
    const root = await context.rootfs.mount(id, user)
    creatingFor(user?.root, () => completeRoot(root))
    draft.rootfs = staged?.root(root) ?? root
  },
  down: (context, { id }) => context.rootfs.unmount(id),
}

const mounts: SetUpStep = {
  name: 'volumes',
  up: async (context, container, draft) => {
    for (const mount of container.record.mounts) {
      if (mount.type === 'tmpfs') {
        const lowers = context.rootfs.writable(container.id)?.lowers ?? []
        const options = withImageMode(mount, container.record.mounts, { merged: draft.rootfs, lowers })
        draft.mounts.push({ kind: 'tmpfs', target: mount.destination, options })
        continue
      }
      if (isLaidIntoVolume(mount)) continue
      let folder: VolumeFolder = { root: mount.source, path: '' }
      if (mount.image) {
        await prepareImageMount(context, container.record, mount, draft.rootfs)
        folder.root = await context.rootfs.mount(mount.image.layer, draft.user)
      }
      if (mount.type === 'volume' && mount.name !== undefined) {
        folder = await context.volumes.acquire(mount.name, container.id, mount)
        const findOwner = () => findWriter(container, mount, draft.rootfs, draft.user?.mapping)
        await context.volumes.project.prepare(mount.name, {
          subpath: mount.subpath ?? '',
          isWritable: mount.readWrite,
          findOwner,
        })
        await layShippedVolume(context, container, mount, findOwner)
        if (mount.copyUp) {
          // The daemon ended during the container's creation, after it had saved the record and before it had filled this.
          await fillVolume(context, mount, folder, draft.rootfs)
          mount.copyUp = false
        }
      }
      const { destination, subpath = '' } = mount
      // Others that have a volume may replace a part of it by a link before the runtime mounts it.
      const isPart = folder.path !== '' || subpath !== ''
      const source = isPart ? await partOf(context, draft.parts, folder, subpath, destination) : folder.root
      const present = await findMountSource(context, source)
      if (!present)
        throw invalid(`invalid mount config for type "${mount.type}": bind source path does not exist: ${source}`)
      warnOfForeignOwner(context, container, mount, present.uid)
      const { readWrite, propagation, recursive } = mount
      if (readWrite && present.file) draft.writtenFiles.push({ mount, state: present.file })
      // crun refuses this for a file, which has nothing below it.
      const recursiveReadOnly =
        mount.recursiveReadOnly && present.isFolder && kernelAtLeast(context.host.kernel, mountSetattrKernel)
      draft.mounts.push({
        kind: 'bind',
        source: await sourceForUsers(context, container, draft, { mount, source, isFolder: present.isFolder }),
        target: mount.destination,
        readOnly: !readWrite,
        propagation,
        recursive,
        recursiveReadOnly,
      })
    }
  },
  down: async (context, container) => {
    for (const mount of container.record.mounts) {
      if (mount.type === 'volume' && mount.name !== undefined) await context.volumes.release(mount.name, container.id)
      if (mount.image) context.rootfs.unmount(mount.image.layer)
    }
    await leaveShippedVolumes(context, container)
  },
}

const companions: SetUpStep = {
  name: 'companions of mounted files',
  up: async (context, container, { writtenFiles, rootfs: folder, user }) => {
    for (const file of writtenFiles) await takeCompanions(context, container, { folder, users: user }, file)
  },
  down: leaveCompanions,
}

/** A container cannot reach what was written with the host's ids, as by one without a user namespace. */
function warnOfForeignOwner(context: EngineContext, { record }: Container, mount: MountRecord, uid: number): void {
  if (mount.type !== 'volume' || !mount.readWrite || !hasHostOwners(context, mount)) return
  const users = plannedUsers(context, record)
  if (!users || users.uids.some(({ outside, count }) => uid >= outside && uid < outside + count)) return
  const { uid: firstUid, gid: firstGid } = rootOwner(users)
  context.log.warn(
    "a volume belongs to a user that its container does not have: add the container's first ids to the owners of the files, or use --userns host",
    { container: record.name, volume: mount.name, uid, firstUid, firstGid },
  )
}

/** The path with the owners of the container's users, for private volumes and for files that the daemon wrote. */
async function sourceForUsers(
  context: EngineContext,
  { id }: Container,
  { staged, mounts: { length } }: StartDraft,
  { mount, source, isFolder }: { mount: MountRecord; source: string; isFolder: boolean },
): Promise<string> {
  // The mount of an image has these owners already.
  if (!staged || mount.image || hasHostOwners(context, mount)) return source
  if (mount.type === 'volume') return staged.stageMapped(source, isFolder)
  return staged.stageMapped(source, isFolder, join(context.paths.bundle(id), `file-${length}`))
}

/** Mounted on the host, because a mount cannot be taken from another mount namespace. */
const sharedMemory: SetUpStep = {
  name: 'shared memory',
  up: ({ paths }, { id, record: { hostConfig } }, { user }) => {
    if (hostConfig.IpcMode !== 'shareable') return
    const target = paths.sharedMemory(id)
    unmountAll(target)
    mkdirSync(target, { recursive: true, mode: 0o700 })
    const flags = MountFlag.noSuid | MountFlag.noExec | MountFlag.noDev
    const owner = user ? `,uid=${user.root.uid},gid=${user.root.gid}` : ''
    mount({
      source: 'shm',
      target,
      type: 'tmpfs',
      flags,
      data: `mode=1777,size=${hostConfig.ShmSize || defaultShmBytes}${owner}`,
    })
  },
  down: ({ paths }, { id, record: { hostConfig } }) => {
    if (hostConfig.IpcMode === 'shareable') unmountAll(paths.sharedMemory(id))
  },
}

const network: SetUpStep = {
  name: 'network',
  up: async (context, container, draft) => {
    const startMs = context.clock.monotonicMs()
    const plan = planNetwork(container.record, (ref) => networkDonor(context, container, ref))
    const made = context.network.createSandbox(container.id, plan.mode, draft.user?.networkPath)
    // The sandbox exists at once. Only the store is awaited, for both together.
    const wanted = plan.connections.filter((one) => one.network !== 'bridge' || context.network.hasDefault)
    const connected = context.network.connectAll(container.id, wanted)
    connected.catch(() => undefined)
    const sandbox = await made
    draft.network = sandbox.path === undefined ? 'host' : { path: sandbox.path }
    const endpoints = await connected
    const names = new Map(wanted.map(({ network: ref }, index) => [ref, endpoints[index]?.networkName]))
    // Now the name is also known for a network that only the swarm's managers had.
    container.record.networks = Object.fromEntries(
      Object.entries(container.record.networks).map(([name, settings]) => [names.get(name) ?? name, settings]),
    )
    if (plan.bindings.length > 0) await context.network.publish(container.id, plan.bindings)
    container.record.endpoints = context.network.endpointsOf(container.id)
    publishNetworkEvents(context, container, 'connect')
    context.observer.onNetworkAction('allocate', context.clock.monotonicMs() - startMs)
  },
  down: async (context, container) => {
    const startMs = context.clock.monotonicMs()
    const isConnected = context.network.sandbox(container.id) !== undefined
    if (isConnected) publishNetworkEvents(context, container, 'disconnect')
    await context.network.removeSandbox(container.id)
    if (isConnected) context.observer.onNetworkAction('release', context.clock.monotonicMs() - startMs)
  },
  downAtOnce: true,
}

/**
 * The id of the container whose network this one shares, which replaces its name from now on. Throws with Docker's
 * texts.
 */
function networkDonor({ store }: EngineContext, container: Container, ref: string): string {
  const donor = store.findIfThere(ref)
  if (!donor) throw internal(`joining network namespace of container: No such container: ${ref}`)
  if (donor === container) throw invalid('cannot join own network namespace')
  if (!donor.isUp)
    throw conflict(
      `cannot join network namespace of a non running container: container ${donor.name} is ${donor.status}`,
    )
  container.record.hostConfig.NetworkMode = `container:${donor.id}`
  return donor.id
}

function publishNetworkEvents(context: EngineContext, container: Container, action: 'connect' | 'disconnect'): void {
  for (const { networkId, networkName } of container.record.endpoints) {
    context.events.publish('network', action, networkId, {
      container: container.id,
      name: networkName,
      type: driverOf(context, networkId),
    })
  }
}

/** Empty for a removed network. */
function driverOf(context: EngineContext, networkId: string): string {
  try {
    return context.network.find(networkId).driver
  } catch (thrown) {
    if (kindOf(thrown) === 'notFound') return ''
    throw thrown
  }
}

const etcFiles: SetUpStep = {
  name: 'files in /etc',
  up: async (context, container, draft) => {
    mkdirSync(context.paths.container(container.id), { recursive: true, mode: 0o700 })
    draft.mounts.push(...(await writeEtcFiles(context, container, container.record.endpoints)))
    // Its address may have changed.
    updateLinkedHosts(context, container)
  },
  down: (context, { id, record }) => {
    if (record.state.idMapping) giveEtcFiles(context, id, { uid: 0, gid: 0 })
  },
}

const bundle: SetUpStep = {
  name: 'bundle',
  up: async (context, container, draft) => {
    await reachNamedPaths(context.files, container.record.hostConfig)
    const path = context.cgroups.ociPath(cgroupPath(context, container))
    draft.spec = await containerSpec(context, container, { ...draft, cgroupPath: path })
  },
  down: () => undefined,
}

const cgroup: SetUpStep = {
  name: 'cgroup',
  // The runtime creates it.
  up: (context, container) => context.endedGroups.makeRoomFor(cgroupPath(context, container)),
  down: async (context, container) => {
    const { cgroups, endedGroups, settings, store } = context
    const path = cgroupPath(context, container)
    container.build?.noteShortage()
    // After a crash, groups without a container are found only below the daemon's parent.
    const hasUsualParent = !container.record.hostConfig.CgroupParent
    const isCrowded = endedGroups.count > 0 || store.hasRunning(settings.manyContainers)
    if (!(hasUsualParent && isCrowded && endedGroups.hold(path))) await cgroups.remove(path)
  },
}

const supervisor: SetUpStep = {
  name: 'supervisor',
  up: async (context, container, draft) => {
    const { id, record } = container
    const { config } = record
    const folder = context.paths.bundle(id)
    await refreshPrograms(context)
    container.runtimeName = context.runtimes.nameForStart(record.hostConfig.Runtime)
    await context.runtimes.keepSpare(container.runtimeName)
    const runtime = runtimeOf(context, container)
    const spec = must(draft.spec, 'the bundle is built before it is used')
    const withFilter = await context.seccomp.withFilter(runtime, spec)
    writeFileSync(join(folder, 'config.json'), JSON.stringify(withFilter), { mode: 0o600 })
    const sources = draft.mounts.flatMap((mount) => (mount.kind === 'bind' ? [mount.source] : []))
    using namespace = openStartNamespace(context, container, runtime, spec)
    const creating = context.conmon.create({
      id,
      name: record.name,
      runtime,
      program: commandLine(config)[0] ?? '',
      bundle: folder,
      exitDir: context.paths.exitDir,
      log: context.logs.supervisorLog(container),
      terminal: config.Tty ?? false,
      stdin: config.OpenStdin ?? false,
      leaveStdinOpen: !config.StdinOnce,
      ...(namespace && { namespace }),
    })
    const made = await whileSourcesAnswer(context.clock, context.files, sources, creating)
    context.migrationWarmer.onMoved()
    const process = identify(made.pid)
    const conmon = identify(made.conmonPid)
    if (!process || !conmon) throw internal(`container ${id} ended before it was started`)
    Object.assign(record.state, { process, conmon })
    // The root of a user namespace may not protect its processes.
    if (draft.user) setOomScoreAdj(process, record.hostConfig.OomScoreAdj ?? 0)
    container.build?.offerToOomKiller([process])
    await checkParts(context, draft.parts, process.pid)
    if (record.mounts.length > 0) checkProc(listMounts(process.pid), spec)
  },
  down: async (context, container) => {
    endProcesses(context, container)
    const { DeviceRequests } = container.record.hostConfig
    // Only devices add hooks.
    const config = DeviceRequests?.length
      ? readIfPresent(join(context.paths.bundle(container.id), 'config.json'))
      : undefined
    try {
      if (config && (JSON.parse(config) as OciSpec).hooks?.poststop)
        await runtimeOf(context, container).runLastHooks(container.id)
    } finally {
      // Even if the runtime is gone: another one would refuse to create the container beside this state.
      context.runtimes.forget(container.id)
    }
  },
}

/** The steps that prepare a container, in order. They are undone in reverse order. */
export const setUpSteps: readonly SetUpStep[] = [
  bundleFolder,
  userNamespace,
  rootfs,
  mounts,
  companions,
  sharedMemory,
  network,
  etcFiles,
  bundle,
  cgroup,
  supervisor,
]

/**
 * Removes everything that `setUpSteps` created, unless that was already done. Logs failures and continues. `written`
 * resolves when it is stored, so that the caller's own changes reach the disk together with these.
 */
export async function tearDown(context: EngineContext, container: Container): Promise<{ written: Promise<void> }> {
  if (container.isTakenDown) return { written: Promise.resolve() }
  const done: Promise<boolean>[] = []
  for (const step of [...setUpSteps].reverse()) {
    const down = takeDown(context, container, step)
    done.push(down)
    if (!step.downAtOnce) await down
  }
  const written = Promise.all(done).then((each) => {
    container.isTakenDown = each.every(Boolean)
  })
  return { written }
}

/** False if it failed and must be repeated. */
async function takeDown(context: EngineContext, container: Container, step: SetUpStep): Promise<boolean> {
  try {
    await step.down(context, container)
    return true
  } catch (err) {
    context.log.warn(`cannot take down: ${step.name}`, { container: container.id, err })
    return false
  }
}

/** The cgroup of the container's processes. */
export function cgroupPath(context: EngineContext, container: Container): string {
  if (container.build) return container.build.path
  const parent = container.record.hostConfig.CgroupParent || context.settings.cgroupParent || context.paths.cgroupParent
  return groupPath(parent, container.id)
}

/** Kills what an unfinished start left. The files in the bundle identify it, because the record may not. */
function endProcesses(context: EngineContext, container: Container): void {
  const kill = signalNumber('KILL')
  const { process, conmon } = container.record.state
  for (const known of [process, conmon]) if (known) sendSignal(known, kill)
  const folder = context.paths.bundle(container.id)
  if (process || !existsSync(folder)) return
  for (const file of ['pid', 'conmon.pid']) {
    const pid = readPid(join(folder, file))
    const found = pid === undefined ? undefined : identify(pid)
    if (found && belongsTo(found.pid, container.id)) sendSignal(found, kill)
  }
}

/** Whether the process's command line or cgroup names the container, because its id may have been reused. */
export function belongsTo(pid: number, containerId: string): boolean {
  return ['cmdline', 'cgroup'].some((file) => readIfPresent(`/proc/${pid}/${file}`)?.includes(containerId))
}

/** The process id in a file. Undefined if there is none. */
export function readPid(path: string): number | undefined {
  const text = readIfPresent(path)?.trim() ?? ''
  return /^\d+$/.test(text) ? Number(text) : undefined
}
