import { invalid, StatusError } from '#base/errors.js'
import type {
  BuildGraph,
  FileAction,
  FileChange,
  FileOwner,
  GraphCommand,
  GraphMount,
  GraphOperation,
  GraphStep,
} from '#model/builds/build-graph.js'
import { digestOf } from '#sys/digest.js'
import type { buildkit } from './gen/buildkit.js'
import { platformText } from './oci-layout.js'
import { decodeGraph } from './source-graph.js'

type Op = buildkit.control.Op

/** The name of the input with a graph, and of the file in it (github.com/moby/buildkit, solver/pb/const.go). */
const graphFile = 'buildkit.llb.definition'
const mountTypes = ['bind', 'secret', 'ssh', 'cache', 'tmpfs'] as const
const sharings = ['shared', 'private', 'locked'] as const
const networks = ['default', 'host', 'none'] as const

/**
 * Decodes a compiled graph (LLB: github.com/moby/buildkit, solver/pb/ops.proto). Throws `invalid` for a malformed one,
 * and `unsupported` for operations that are not allowed here.
 */
export function readGraph({ def, metadata }: buildkit.control.IDefinition): BuildGraph {
  const ops = decodeGraph(def)
  const indexes = new Map<string, number>()
  const steps: GraphStep[] = []
  const inputsOf = ({ inputs }: Op): GraphStep['inputs'] =>
    inputs.map(({ digest, index }) => {
      const step = indexes.get(digest ?? '')
      if (step === undefined) throw invalid(`a compiled graph refers to ${digest ?? ''}, which is not before it`)
      return { step, output: index ?? 0 }
    })
  // The last one only refers to the result.
  for (const [n, op] of ops.slice(0, -1).entries()) {
    const digest = digestOf(def?.[n] ?? Buffer.alloc(0))
    const { description = {}, ignoreCache = false } = metadata?.[digest] ?? {}
    const operation = operationOf(op)
    const inputs = inputsOf(op)
    requireInputs(operation, inputs.length)
    const { os, architecture, variant } = op.platform ?? {}
    const platform = os && architecture ? platformText({ os, architecture, ...(variant && { variant }) }) : undefined
    const name = description?.['llb.customname'] || nameOf(operation)
    steps.push({
      digest,
      name,
      inputs,
      operation,
      ignoreCache: ignoreCache ?? false,
      ...(platform !== undefined && { platform }),
    })
    indexes.set(digest, n)
  }
  const last = ops.at(-1)
  if (last && last.inputs.length !== 1) throw invalid('a compiled graph does not end with its result')
  return { steps, result: last && inputsOf(last)[0] }
}

function operationOf({ source, exec, file, merge, diff, build, passthrough }: Op): GraphOperation {
  if (source) return { kind: 'source', identifier: source.identifier ?? '', attributes: source.attrs ?? {} }
  if (exec) return commandOf(exec)
  if (file) return { kind: 'file', actions: (file.actions ?? []).map(actionOf) }
  if (merge) return { kind: 'merge', inputs: (merge.inputs ?? []).map(({ input }) => input ?? 0) }
  if (diff) return { kind: 'diff', lower: diff.lower?.input ?? 0, upper: diff.upper?.input ?? 0 }
  if (passthrough) return { kind: 'passthrough', outputs: passthrough.outputs ?? [] }
  if (!build) throw new StatusError('unsupported', 'a compiled graph has a step of an unknown kind')
  const input = build.inputs?.[graphFile]?.input
  if (build.builder !== -1 || input === undefined || input === null)
    throw new StatusError('unsupported', 'a nested build needs a compiled graph as its input')
  return { kind: 'build', input, path: build.attrs?.['llb.filename'] || graphFile }
}

/** Throws `invalid` if an operation refers to an input that it does not have. */
function requireInputs(operation: GraphOperation, count: number): void {
  const used = ((): number[] => {
    switch (operation.kind) {
      case 'source':
        return []
      case 'command':
        return operation.mounts.map(({ input }) => input)
      case 'merge':
        return [...operation.inputs]
      case 'diff':
        return [operation.lower, operation.upper]
      case 'build':
        return [operation.input]
      case 'passthrough':
        return [...operation.outputs]
      case 'file':
        return operation.actions.flatMap(({ input, secondaryInput }, n) =>
          // Earlier actions count as inputs.
          [input, secondaryInput].map((one) => (one < count + n ? Math.min(one, count - 1) : one)),
        )
    }
  })()
  if (used.some((one) => one >= count || one < -1)) throw invalid('a step of a compiled graph lacks an input')
}

function commandOf(exec: buildkit.control.IExecOp): GraphCommand {
  if (exec.security)
    throw new StatusError(
      'unsupported',
      "a command with more than a container's usual rights (security.insecure) is not allowed by this builder",
    )
  const { meta } = exec
  const { httpProxy, httpsProxy, ftpProxy, noProxy, allProxy } = meta?.proxyEnv ?? {}
  const proxies = Object.entries({
    HTTP_PROXY: httpProxy,
    HTTPS_PROXY: httpsProxy,
    FTP_PROXY: ftpProxy,
    NO_PROXY: noProxy,
    ALL_PROXY: allProxy,
  }).flatMap(([name, value]) => (value ? [`${name}=${value}`, `${name.toLowerCase()}=${value}`] : []))
  const words = meta?.args ?? []
  if (words.length === 0) throw invalid('a command of a compiled graph has no words')
  return {
    kind: 'command',
    words,
    environment: [...(meta?.env ?? []), ...proxies],
    folder: meta?.cwd ?? '',
    user: meta?.user ?? '',
    hostName: meta?.hostname ?? '',
    extraHosts: (meta?.extraHosts ?? []).map(({ host, ip }) => `${host ?? ''}:${ip ?? ''}`),
    ulimits: (meta?.ulimit ?? []).map(({ name, soft, hard }) => ({
      Name: name ?? '',
      Soft: soft ?? 0,
      Hard: hard ?? 0,
    })),
    cgroupParent: meta?.cgroupParent ?? '',
    network: networks[exec.network ?? 0] ?? 'none',
    exitCodes: meta?.validExitCodes ?? [],
    mounts: (exec.mounts ?? []).map(mountOf),
    secretVariables: (exec.secretenv ?? []).map(({ id, name, optional }) => ({
      id: id ?? '',
      name: name ?? '',
      required: !optional,
    })),
    devices: (exec.cdiDevices ?? []).map(({ name, optional }) => ({ name: name ?? '', required: !optional })),
  }
}

function mountOf(mount: buildkit.control.IMount): GraphMount {
  const type = mountTypes[mount.mountType ?? 0]
  if (!type) throw new StatusError('unsupported', 'a compiled graph has a mount of an unknown type')
  const { id, uid, gid, mode, optional } = mount.secretOpt ?? mount.sshOpt ?? {}
  return {
    type,
    input: mount.input ?? 0,
    output: mount.output ?? 0,
    selector: mount.selector ?? '',
    target: mount.dest ?? '',
    readOnly: mount.readonly ?? false,
    id: id ?? mount.cacheOpt?.id ?? '',
    sharing: sharings[mount.cacheOpt?.sharing ?? 0] ?? 'shared',
    sizeBytes: mount.tmpfsOpt?.size ?? 0,
    uid: uid ?? 0,
    gid: gid ?? 0,
    mode: mode ?? 0,
    required: !optional,
  }
}

function actionOf(action: buildkit.control.IFileAction): FileAction {
  const { input, secondaryInput, output } = action
  return { input: input ?? 0, secondaryInput: secondaryInput ?? 0, output: output ?? 0, change: changeOf(action) }
}

function changeOf({ copy, mkfile, mkdir, rm, symlink }: buildkit.control.IFileAction): FileChange {
  const made = copy ?? mkfile ?? mkdir ?? symlink
  const owner = made?.owner && ownerOf(made.owner)
  const timestamp = made?.timestamp ?? -1
  const common = { ...(owner && { owner }), ...(timestamp !== -1 && { timestampMs: timestamp / 1e6 }) }
  if (mkfile)
    return {
      ...common,
      kind: 'mkfile',
      path: mkfile.path ?? '',
      mode: mkfile.mode ?? 0,
      data: mkfile.data ?? Buffer.alloc(0),
    }
  if (mkdir)
    return {
      ...common,
      kind: 'mkdir',
      path: mkdir.path ?? '',
      mode: mkdir.mode ?? 0,
      parents: mkdir.makeParents ?? false,
    }
  if (symlink) return { ...common, kind: 'symlink', path: symlink.newpath ?? '', target: symlink.oldpath ?? '' }
  if (rm)
    return {
      kind: 'rm',
      path: rm.path ?? '',
      mayBeMissing: rm.allowNotFound ?? false,
      wildcards: rm.allowWildcard ?? false,
    }
  if (!copy) throw new StatusError('unsupported', 'a compiled graph has an action of an unknown kind')
  const mode = copy.mode ?? 0
  return {
    ...common,
    kind: 'copy',
    from: copy.src ?? '',
    to: copy.dest ?? '',
    mode: copy.modeStr || (mode === -1 ? '' : mode.toString(8).padStart(4, '0')),
    contentOnly: copy.dirCopyContents ?? false,
    unpack: copy.unpack ?? false,
    makeParents: copy.createDestPath ?? false,
    wildcards: copy.allowWildcard ?? false,
    mayMatchNothing: copy.allowEmptyWildcard ?? false,
    includes: copy.includePatterns ?? [],
    excludes: copy.excludePatterns ?? [],
  }
}

function ownerOf({ user, group }: buildkit.control.IChownOpt): FileOwner {
  const text = (one: typeof user): string | undefined => one?.byName?.name ?? (one ? String(one.byId ?? 0) : undefined)
  const [userText, groupText] = [text(user), text(group)]
  return {
    ...(userText !== undefined && { user: userText }),
    ...(groupText !== undefined && { group: groupText }),
    input: user?.byName?.input ?? group?.byName?.input ?? -1,
  }
}

/** As BuildKit names steps without a name of their own. */
function nameOf(operation: GraphOperation): string {
  switch (operation.kind) {
    case 'source':
      return operation.identifier
    case 'command':
      return operation.words.join(' ')
    case 'file':
      return operation.actions.map(({ change }) => changeName(change)).join(', ')
    default:
      return operation.kind
  }
}

function changeName(change: FileChange): string {
  if (change.kind === 'copy') return `copy ${change.from} ${change.to}`
  return `${change.kind} ${change.path}`
}
