import { invalid } from '#base/errors.js'
import { BuildCommandError } from '#model/builds/dockerfile-error.js'
import { mountPoints } from '../../containers/files/mount-points.js'
import { createUserNamespace } from '../../containers/user-namespaces.js'
import { formatPlatform, hostPlatform, platformPreference, type Platform } from '../../image/descriptor.js'
import { shortId } from '#base/short-id.js'
import { isEmulated } from '../../runtime/emulation.js'
import type { Instruction } from '../dockerfile/dockerfile.js'
import { parseRunMount } from '../dockerfile/mount-options.js'
import { makeFoldersAbove, findMissingMountPoints, removeEmptyMountPoints } from '../run/mount-points.js'
import { devicesFor, parseRunDevice, type RunDevice } from '../run/run-devices.js'
import { createRequest, hostInputs, runToEnd } from '../run/run-command.js'
import { mountInputs, RunMounts } from '../run/run-mounts.js'
import type { StageBuilder } from './stage-builder.js'
import type { StepLine } from '../cache/step-line.js'

const networks = ['default', 'none', 'host']

/** RUN: runs the command in a container from the current image. Its changes are the next layer. */
export async function runInstruction(stage: StageBuilder, instruction: Instruction): Promise<void> {
  const { around, image } = stage
  const { deps, options, emit, signal } = around
  const { engine, store } = deps
  if (!image)
    throw invalid(
      'RUN needs a file system to run in: an image made FROM scratch has none before something is copied into it',
    )
  const security = instruction.flags.get('security')
  if (security !== undefined && security !== 'sandbox')
    throw invalid(
      `RUN --security=${security} is not allowed: this builder runs commands with a container's usual rights only`,
    )
  const network = instruction.flags.get('network')
  if (network !== undefined && !networks.includes(network))
    throw invalid(`invalid value for RUN --network: ${network}; use default, none or host`)

  const { words, scripts } = stage.commandOf(instruction)
  const mounts = instruction.mounts.map((one) =>
    parseRunMount(one, (value) => stage.expand(value), stage.config.WorkingDir || '/'),
  )
  const devices = instruction.devices.map(parseRunDevice)
  const { declared, proxies } = stage.args.environment()
  const hasNoEnv = ([name]: [string, string]): boolean => !stage.config.Env?.some((one) => one.startsWith(`${name}=`))
  // An ENV of the image replaces the client's proxy, and in the classic builder also an ARG.
  const prefix = (stage.isBuildKit ? declared : declared.filter(hasNoEnv)).map((pair) => pair.join('='))
  const proxyEnv = proxies.filter(hasNoEnv).map((pair) => pair.join('='))
  // The classic builder mounts the image's volumes: their directories exist, and what is written there is not kept.
  const volumes = stage.isBuildKit ? [] : Object.keys(stage.config.Volumes ?? {}).sort()
  const networkMode = network !== undefined && network !== 'default' && { NetworkMode: network }
  const DeviceRequests = devices.map(({ name }) => ({ DeviceIDs: [name] }))
  options.limits?.checkHostConfig({ ...networkMode, DeviceRequests })
  const { Entrypoint, Cmd } = image.config.config ?? {}
  const inputs = {
    // Without words, the image's own command runs.
    command: words.length > 0 ? words : { Entrypoint, Cmd },
    args: prefix,
    scripts: scripts.map(({ name, content }) => [name, content]),
    mounts: await mountInputs(mounts, (from) => around.sourceOf(from)),
    devices,
    volumes,
    host: hostInputs({ ...options.hostConfig, ...networkMode }),
  }
  const withArgs = (args: readonly string[]): string =>
    [...(args.length > 0 ? [`|${args.length}`, ...args] : []), ...words].join(' ')
  const line = {
    classic: withArgs(prefix),
    inputs,
    words: `RUN ${withArgs(stage.args.names().map((name) => `${name}=${stage.lookUp(name) ?? ''}`))} # buildkit`,
  }
  if (await stage.useCached(line)) return

  const idMapping = mounts.some(({ type }) => type === 'bind') ? engine.context.settings.idMapping : undefined
  using users = idMapping && (await createUserNamespace(idMapping, engine.context.paths.execRoot))
  const surroundings = {
    cache: deps.cache,
    cacheScope: options.limits?.cacheScope,
    folder: around.newFolder(),
    sourceOf: (from: string | undefined) => around.sourceOf(from),
    session: around.session,
    users,
    emptiedMounts: options.noCache ? around.shared.emptiedMounts : undefined,
    signal,
  }
  const prepared = await RunMounts.prepare(mounts, scripts, surroundings)
  // Clean up before the step counts as done, whatever its result.
  await using _prepared = prepared
  const found = devices.length === 0 ? [] : await findDevices(stage, devices)
  const hostConfig = {
    ...options.hostConfig,
    ...(found.length > 0 && { DeviceRequests: [{ Driver: 'cdi', DeviceIDs: found }] }),
    ...networkMode,
    ...(prepared.mounts.length > 0 && { Mounts: prepared.mounts }),
  }
  // Its record may have been pruned, but its content is still there.
  if (!store.byId(image.id)) await store.add(image, [])
  const { Id: id = '' } = await engine.create(
    undefined,
    createRequest({
      Image: image.id,
      Cmd: words,
      Env: [...prefix, ...proxyEnv, ...prepared.env],
      HostConfig: hostConfig,
    }),
    undefined,
    { temporary: true, withoutImageVolumes: stage.isBuildKit },
  )
  // Commands mostly need the CPU, so the disk can write the steps before meanwhile.
  store.snapshots.beginSyncOfLayers()
  let remove = true
  try {
    const targets = prepared.mounts.map(({ Target: target = '' }) => target)
    const missingPoints: string[] = []
    if (targets.length > 0) {
      const root = await store.snapshots.mount(id)
      missingPoints.push(...findMissingMountPoints(root, targets))
      makeFoldersAbove(root, missingPoints)
    }
    if (prepared.secretEnv.length > 0) engine.find(id).secretEnv = prepared.secretEnv
    await emit({ stream: ` ---> Running in ${shortId(id)}\n` })
    const { exitCode, reason } = await runToEnd(engine, id, emit, signal)
    signal.throwIfAborted()
    if (exitCode !== 0) {
      remove = options.removeAlways
      throw new BuildCommandError(words.join(' '), exitCode, reason ?? foreignProgram(image.config))
    }
    remove = options.remove
    const { upper, lowers } = store.snapshots.view(id)
    removeEmptyMountPoints(upper, missingPoints)
    await stage.commit(line, { key: id, upper, lowers, mountPoints, isContainer: true, kept: !remove })
  } finally {
    if (remove) await engine.remove(id, { force: true, volumes: true, link: false })
    else await engine.keep(id)
  }
}

/** With `--rm=false`, the classic builder leaves a container also for a step that only changes settings. It never runs. */
export async function leaveContainer({ around, image, config }: StageBuilder, line: StepLine): Promise<void> {
  if (!image) return
  const { engine } = around.deps
  const { Labels = {}, Env = [] } = config
  const Cmd = ['/bin/sh', '-c', line.classic.replace('/bin/sh -c ', '')]
  const request = createRequest({ Image: image.id, Cmd, Labels, Env, HostConfig: around.options.hostConfig })
  const { Id: id = '' } = await engine.create(undefined, request, undefined, {
    temporary: true,
    withoutImageVolumes: true,
  })
  await engine.keep(id)
  await around.emit({ stream: ` ---> Running in ${shortId(id)}\n` })
}

/** Why a command for this platform cannot run on this host. Undefined if it can. */
function foreignProgram(platform: Platform): string | undefined {
  const host = hostPlatform()
  if (platformPreference(host, platform) > 0 || isEmulated(platform.architecture)) return undefined
  return `this ${formatPlatform(host)} host cannot run programs for ${formatPlatform(platform)}: install the package qemu-user-static, or build the stage with FROM --platform=$BUILDPLATFORM`
}

/** Leaves out optional devices that this host lacks, and reports them to the client. */
async function findDevices({ around }: StageBuilder, wanted: readonly RunDevice[]): Promise<string[]> {
  const { devices } = await around.deps.engine.context.cdi.read()
  const missing: string[] = []
  const found = devicesFor(wanted, [...devices.keys()], missing)
  for (const name of missing) await around.emit({ stream: `[Warning] Optional device "${name}" is not registered\n` })
  return found
}
