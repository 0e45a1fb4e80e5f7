import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import type { GraphCommand, GraphMount } from '#model/builds/build-graph.js'
import { BuildCommandError } from '#model/builds/dockerfile-error.js'
import { mountPoints } from '../../containers/files/mount-points.js'
import { createUserNamespace } from '../../containers/user-namespaces.js'
import type { ImageRecord } from '../../image/image-record.js'
import { topChain } from '../../image/image-store.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import type { RunMount } from '../dockerfile/mount-options.js'
import { makeFoldersAbove, findMissingMountPoints, removeEmptyMountPoints } from '../run/mount-points.js'
import { createRequest, runToEnd } from '../run/run-command.js'
import { devicesFor } from '../run/run-devices.js'
import { RunMounts } from '../run/run-mounts.js'
import type { StageBuilder } from '../stages/stage-builder.js'
import type { StepLine } from '../cache/step-line.js'

/** A mounted file system whose changes are a result of the step. */
export interface ResultMount {
  mount: GraphMount
  stage: StageBuilder
}

/**
 * Runs a command on the file system of `stage`, and commits its changes there and in the file systems of `results`.
 * Throws `BuildCommandError` if it fails.
 */
export async function commandStep(
  stage: StageBuilder,
  command: GraphCommand,
  line: StepLine,
  { results, isRootKept }: { results: readonly ResultMount[]; isRootKept: boolean },
): Promise<void> {
  const { around } = stage
  const { deps, options, emit, signal } = around
  const { engine, store } = deps
  const { snapshots } = store
  const image = stage.image as ImageRecord
  const root = command.mounts.find(({ target }) => target === '/')
  const isResult = (mount: GraphMount): boolean => results.some((one) => one.mount === mount)
  const mounts = command.mounts.filter((mount) => mount !== root && !isResult(mount)).map(runMount)
  for (const { id, name, required } of command.secretVariables)
    mounts.push({ ...runMount(secretMount), id, env: name, required })
  const { idMapping } = engine.context.settings
  using users = idMapping && (await createUserNamespace(idMapping, engine.context.paths.execRoot))
  await using prepared = await RunMounts.prepare(mounts, [], {
    cache: deps.cache,
    cacheScope: options.limits?.cacheScope,
    folder: around.newFolder(),
    session: around.session,
    users,
    signal,
    emptiedMounts: options.noCache ? around.shared.emptiedMounts : undefined,
    sourceOf: (from) => around.sourceOf(from),
  })
  const keys = new Map<ResultMount, string>()
  try {
    const writable = []
    for (const one of results) {
      const key = deps.ids.hexId()
      const below = one.stage.image
      await snapshots.prepare(key, below && topChain(below), { ephemeral: true })
      keys.set(one, key)
      const sourcePath = resolveInRoot(await snapshots.mount(key, users), one.mount.selector || '/')
      writable.push({ Type: 'bind' as const, Source: sourcePath, Target: one.mount.target })
    }
    const missing: string[] = []
    const devices =
      command.devices.length === 0
        ? []
        : devicesFor(command.devices, [...(await engine.context.cdi.read()).devices.keys()], missing)
    for (const name of missing) await emit({ stream: `[Warning] Optional device "${name}" is not registered\n` })
    const hostConfig = {
      ...options.hostConfig,
      ...(command.network !== 'default' && { NetworkMode: command.network }),
      ...(command.extraHosts.length > 0 && { ExtraHosts: [...command.extraHosts] }),
      ...(command.ulimits.length > 0 && { Ulimits: [...command.ulimits] }),
      ...(command.cgroupParent !== '' && { CgroupParent: command.cgroupParent }),
      ...(root?.readOnly === true && { ReadonlyRootfs: true }),
      ...(devices.length > 0 && { DeviceRequests: [{ Driver: 'cdi', DeviceIDs: devices }] }),
    }
    options.limits?.checkHostConfig(hostConfig)
    const all = [...prepared.mounts, ...writable]
    if (!store.byId(image.id)) await store.add(image, [])
    const { Id: id = '' } = await engine.create(
      undefined,
      createRequest({
        Image: image.id,
        Cmd: [...command.words],
        Env: [...command.environment, ...prepared.env],
        WorkingDir: command.folder || '/',
        ...(command.user !== '' && { User: command.user }),
        ...(command.hostName !== '' && { Hostname: command.hostName }),
        HostConfig: {
          ...hostConfig,
          ...(all.length > 0 && { Mounts: all }),
        },
      }),
      undefined,
      { temporary: true, withoutImageVolumes: true },
    )
    try {
      const missingPoints: string[] = []
      if (all.length > 0) {
        const folder = await snapshots.mount(id)
        missingPoints.push(
          ...findMissingMountPoints(
            folder,
            all.map(({ Target: target = '' }) => target),
          ),
        )
        makeFoldersAbove(folder, missingPoints)
      }
      if (prepared.secretEnv.length > 0) engine.find(id).secretEnv = prepared.secretEnv
      const { exitCode, reason } = await runToEnd(engine, id, emit, signal)
      signal.throwIfAborted()
      if (!(command.exitCodes.length === 0 ? [0] : command.exitCodes).includes(exitCode))
        throw new BuildCommandError(command.words.join(' '), exitCode, reason)
      const { upper, lowers } = snapshots.view(id)
      removeEmptyMountPoints(upper, missingPoints)
      if (isRootKept)
        await stage.commit(resultLine(line, 0), { key: id, upper, lowers, mountPoints, isContainer: true })
    } finally {
      await engine.remove(id, { force: true, volumes: true, link: false })
    }
    const first = isRootKept ? 1 : 0
    for (const [n, { stage: own }] of results.entries()) {
      const key = must(keys.get(results[n] as ResultMount), 'each result has a writable layer')
      await own.commit(resultLine(line, first + n), { key, upper: snapshots.view(key).upper })
    }
  } finally {
    for (const key of keys.values()) await snapshots.removeWritable(key)
  }
}

/** Several results of one command are separate steps in the cache. */
export function resultLine(line: StepLine, index: number): StepLine {
  return { ...line, inputs: { ...line.inputs, result: index } }
}

const secretMount: GraphMount = {
  type: 'secret',
  input: -1,
  output: -1,
  selector: '',
  target: '',
  readOnly: true,
  id: '',
  sharing: 'shared',
  sizeBytes: 0,
  uid: 0,
  gid: 0,
  mode: 0,
  required: true,
}

/** Converts a mount of a graph to the form of RUN's `--mount`, where `from` is the number of the input. */
function runMount({ type, input, selector, target, readOnly, id, ...mount }: GraphMount): RunMount {
  const { sharing, uid, gid, mode, required, sizeBytes } = mount
  if (type === 'bind' && input < 0) throw invalid(`the mount at ${target} has neither files nor a result`)
  return {
    type,
    target,
    readOnly,
    sharing,
    uid,
    gid,
    required,
    source: selector,
    id: type === 'ssh' && id === '' ? 'default' : id,
    ...(input >= 0 && { from: String(input) }),
    ...(mode > 0 && { mode }),
    ...(sizeBytes > 0 && { sizeBytes }),
  }
}
