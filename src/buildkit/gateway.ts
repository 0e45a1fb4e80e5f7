import { posix } from 'node:path'
import type { BuildKitBackend } from './backend.js'
import { workerOf } from './control.js'
import { resultDefinition } from './definition.js'
import { statOf } from './file-send.js'
import { buildkit } from './gen/buildkit.js'
import { errorOf, unary, type Call, type Procedure } from './grpc.js'
import { invalid, StatusError } from '#base/errors.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import { ownId } from '#model/engine-api/build.js'
import type { Job, Jobs } from './job.js'
import { ResultFiles } from './result-files.js'
import type { Solver } from './solver.js'

const messages = buildkit.gateway
const { Empty } = buildkit.control
const service = '/moby.buildkit.v1.frontend.LLBBridge'
/** The header with the build that a client's gateway call belongs to. */
const buildIdHeader = 'buildkit-controlapi-buildid'

/** Capabilities that are announced to clients (github.com/moby/buildkit, frontend/gateway/pb/caps.go). */
const capabilities = [
  'solve.base',
  'return',
  'returnmap',
  'proto.refarray',
  'importcaches',
  'frontend.inputs',
  'gateway.solve.metadata',
  'frontend.caps',
  'gateway.solve.evaluate',
  'gateway.evaluate',
  'gateway.warnings',
  'reference.output',
  'readfile',
  'readdir',
  'statfile',
]
/** Capabilities of builds (solver/pb/caps.go). */
const buildCapabilities = [
  'source.image',
  'source.image.resolvemode',
  'source.local',
  'source.local.unique',
  'source.local.sessionid',
  'source.local.includepatterns',
  'source.local.followpaths',
  'source.local.excludepatterns',
  'source.local.sharedkeyhint',
  'source.local.differ',
  'source.local.metadatatransfer',
  'source.git',
  'source.git.keepgitdir',
  'source.git.fullurl',
  'source.git.httpauth',
  'source.git.knownsshhosts',
  'source.git.mountsshsock',
  'source.git.subdir',
  'source.git.checksum',
  'source.git.skipsubmodules',
  'source.git.fetchbycommit',
  'source.http',
  'source.http.auth',
  'source.http.checksum',
  'source.ocilayout',
  'source.buildop.llbfilename',
  'exec.meta.base',
  'exec.meta.cgroup.parent',
  'exec.meta.network',
  'exec.meta.proxyenv',
  'exec.meta.setsdefaultpath',
  'exec.meta.ulimit',
  'exec.meta.cdi',
  'exec.meta.removemountstubs.recursive',
  'exec.mount.bind',
  'exec.mount.bind.readwrite-nooutput',
  'exec.mount.cache',
  'exec.mount.cache.sharing',
  'exec.mount.selector',
  'exec.mount.tmpfs',
  'exec.mount.tmpfs.size',
  'exec.mount.secret',
  'exec.mount.ssh',
  'exec.mount.cache.content',
  'exec.cgroup',
  'exec.secretenv',
  'exec.validexitcode',
  'file.base',
  'file.rm.wildcard',
  'file.copy.includeexcludepatterns',
  'file.rm.nofollowsymlink',
  'file.copy.modestring',
  'file.symlink.create',
  'constraints',
  'platform',
  'meta.ignorecache',
  'meta.description',
  'meta.exportcache',
  'mergeop',
  'diffop',
  'passthroughop',
  'exporter.image.annotations',
  'exporter.image.attestations',
  'exporter.sourcedateepoch',
  'exporter.multiple',
  'exporter.session',
]

interface GatewayDeps {
  backend: Pick<BuildKitBackend, 'platforms' | 'hostGateways' | 'files' | 'configure'>
  jobs: Jobs
  solver: Solver
}

/**
 * BuildKit's `moby.buildkit.v1.frontend.LLBBridge` (github.com/moby/buildkit, frontend/gateway/pb/gateway.proto). A
 * client that starts a build without a frontend uses it to call one, and then to return the result.
 */
export function gatewayProcedures({ backend, jobs, solver }: GatewayDeps): Procedure[] {
  const jobOf = async (call: Call): Promise<Job> => {
    const ref = call.header(buildIdHeader)
    if (ref === '') throw invalid(`the header ${buildIdHeader} is missing: which build is meant?`)
    const job = await jobs.find(ownId(call.user?.name, ref), call.signal)
    job.ended.signal.throwIfAborted()
    return job
  }

  const solve = async (
    request: buildkit.gateway.SolveRequest,
    call: Call,
  ): Promise<buildkit.gateway.ISolveResponse> => {
    const { definition, frontend, frontendOpt, frontendInputs, allowResultReturn, allowResultArrayRef, cacheImports } =
      request
    const job = await jobOf(call)
    const inputs = await solver.contexts(job, frontendInputs, call.signal)
    const imports: Record<string, string> =
      cacheImports.length > 0
        ? { 'cache-imports': JSON.stringify(cacheImports.map(({ type, attrs }) => ({ Type: type, Attrs: attrs }))) }
        : {}
    if (frontendOpt['requestid']) {
      const parts = await job.turns.run(() => solver.answerSubrequest(job, frontend, frontendOpt, inputs, call.signal))
      const metadata = Object.entries(parts).map(([name, text]) => [name, Buffer.from(text)])
      return { result: { metadata: Object.fromEntries(metadata) as Record<string, Uint8Array> } }
    }
    // An empty result has an empty reference.
    const image = definition?.def?.length
      ? await solver.solveGraph(job, definition, call.signal)
      : frontend === ''
        ? undefined
        : await job.turns.run(() => solver.solve(job, frontend, { ...imports, ...frontendOpt }, inputs, call.signal))
    const id = image === undefined ? '' : job.keep(image)
    if (!allowResultReturn) return { ref: id }
    if (!allowResultArrayRef) return { result: { refDeprecated: id } }
    return { result: { ref: { id, ...(image !== undefined && { def: resultDefinition(image) }) } } }
  }

  const inResult = async <T>(ref: string, call: Call, work: (files: ResultFiles) => T | Promise<T>): Promise<T> => {
    await using files = await backend.files((await jobOf(call)).image(ref), call.signal, false)
    return await work(await ResultFiles.list(files))
  }

  const finish = async (
    { result, error }: buildkit.gateway.ReturnRequest,
    call: Call,
  ): Promise<Record<string, never>> => {
    const job = await jobOf(call)
    if (error && (error.code ?? 0) !== 0) {
      job.finish(errorOf(error.code ?? 0, error.message ?? ''))
      return {}
    }
    const refs = Object.values(result?.refs?.refs ?? {})
    if (refs.length > 1) throw invalid('a build results in one image')
    const id = result?.ref?.id ?? refs[0]?.id ?? result?.refDeprecated ?? ''
    const image = id === '' ? undefined : job.image(id)
    // Frontends that run in the client make the configuration themselves.
    const config = result?.metadata?.['containerimage.config']
    job.finish(image !== undefined && config ? await backend.configure(image, Buffer.from(config).toString()) : image)
    return {}
  }

  return [
    unary(`${service}/Ping`, Empty, messages.PongResponse, async (_, call) => {
      await jobOf(call)
      return {
        frontendApiCaps: toCapabilities(capabilities),
        llbCaps: toCapabilities(buildCapabilities),
        workers: [workerOf(backend)],
      }
    }),
    unary(`${service}/Solve`, messages.SolveRequest, messages.SolveResponse, solve),
    unary(`${service}/Return`, messages.ReturnRequest, Empty, finish),
    // Everything is built before the client gets an answer.
    unary(`${service}/Evaluate`, messages.EvaluateRequest, Empty, async ({ ref }, call) => {
      ;(await jobOf(call)).image(ref)
      return {}
    }),
    unary(
      `${service}/ReadFile`,
      messages.ReadFileRequest,
      messages.ReadFileResponse,
      ({ ref, filePath, range }, call) =>
        inResult(ref, call, async (files) => ({
          data: await files.read(filePath, { offset: range?.offset ?? 0, length: range?.length ?? 0 }),
        })),
    ),
    unary(`${service}/StatFile`, messages.StatFileRequest, messages.StatFileResponse, ({ ref, path }, call) =>
      inResult(ref, call, (files) => ({ stat: toNamedStat(files.stat(path)) })),
    ),
    unary(
      `${service}/ReadDir`,
      messages.ReadDirRequest,
      messages.ReadDirResponse,
      ({ ref, dirPath, includePattern }, call) =>
        inResult(ref, call, (files) => {
          if (includePattern !== '')
            throw new StatusError('unsupported', 'a directory of a result is listed whole: leave out the pattern')
          return { entries: files.folder(dirPath).map(toNamedStat) }
        }),
    ),
    unary(`${service}/Inputs`, Empty, Empty, () => ({})),
    unary(`${service}/Warn`, Empty, Empty, () => ({})),
  ]
}

/** Clients get the last part of a path. */
function toNamedStat(file: BuiltFile): buildkit.session.IStat {
  return { ...statOf(file), path: posix.basename(file.path) }
}

function toCapabilities(ids: readonly string[]): buildkit.gateway.IAPICap[] {
  return ids.map((id) => ({ id, enabled: true }))
}
