import { isIPv4 } from 'node:net'
import { anySignal } from '#base/abort.js'
import { rfc3339, type Clock } from '#base/clock.js'
import { invalid, messageOf, StatusError } from '#base/errors.js'
import { ownId } from '#model/engine-api/build.js'
import type { BuildCache } from '#model/engine-api/image.js'
import type { BuildKitBackend } from './backend.js'
import { exportCaches, requireCaches, wantsAllStages, wantsInlineCache } from './cache-export.js'
import { clientCredentials } from './credentials.js'
import { exportImage, requireExporters, type Export } from './exporter.js'
import { buildkit } from './gen/buildkit.js'
import { bytesStream, serverStream, unary, type Call, type Procedure } from './grpc.js'
import { timestamp, type BuildHistory, type BuildResult } from './history.js'
import type { Job, Jobs } from './job.js'
import type { Solver } from './solver.js'

const messages = buildkit.control
const service = '/moby.buildkit.v1.Control'
const filterLengthMax = 1024

interface ControlDeps {
  backend: BuildKitBackend
  jobs: Jobs
  solver: Solver
  history: BuildHistory
  clock: Clock
  version: string
}

/** BuildKit's `moby.buildkit.v1.Control` (github.com/moby/buildkit, api/services/control/control.proto). */
export function controlProcedures({ backend, jobs, solver, history, clock, version }: ControlDeps): Procedure[] {
  const buildkitVersion = { package: 'skep', version, revision: '' }

  const solve = async (
    request: buildkit.control.SolveRequest,
    call: Call,
  ): Promise<{ exporterResponse: Record<string, string> }> => {
    const { frontend, frontendAttrs } = request
    const session = ownId(call.user?.name, request.session)
    const ref = ownId(call.user?.name, request.ref)
    const wanted = exportersOf(request)
    const caches = request.cache?.exports ?? []
    const startedMs = clock.nowMs()
    const build = async (job: Job): Promise<BuildResult> => {
      // The other calls of a refused build find this job, and need not wait.
      requireSupported(request)
      requireExporters(wanted)
      const contexts = (): Promise<ReadonlyMap<string, string>> =>
        solver.contexts(job, request.frontendInputs, call.signal)
      if (frontendAttrs['requestid']) {
        // Only clients that control the build themselves get the answer.
        await solver.answerSubrequest(job, frontend, frontendAttrs, await contexts(), call.signal)
        return { response: {}, statements: [] }
      }
      // An empty graph has no result. Without any graph, the client controls the build.
      if (request.definition && !request.definition.def?.length && frontend === '')
        return { response: {}, statements: [] }
      const image = request.definition?.def?.length
        ? await solver.solveGraph(job, request.definition, call.signal)
        : frontend === ''
          ? await job.waitForOutcome(call.signal)
          : await solver.solve(job, frontend, frontendAttrs, await contexts(), call.signal)
      if (image === undefined) return { response: {}, statements: [] }
      const until = anySignal(call.signal, job.ended.signal)
      const result = await backend.variant(image, { inlineCache: wantsInlineCache(caches, {}) }, until)
      const exported = await exportImage(backend, job, wanted, result, until)
      const credentials = (domain: string) => clientCredentials(backend, session, domain, until)
      const cached = await exportCaches(backend, job, caches, image, credentials, until)
      await backend.remember(result, { ref, startedMs })
      return { response: { ...exported, ...cached }, statements: backend.provenance(image) }
    }
    const description = { ref, frontend, attributes: frontendAttrs, exports: wanted }
    return jobs.run(ref, session, async (job) => {
      // Before the job's gateway can get a request.
      job.deployer = call.user?.name
      job.limits = call.user?.buildLimits
      job.exportsAllStages = wantsAllStages(caches)
      return {
        exporterResponse: request.internal
          ? (await build(job)).response
          : await history.run(job, description, () => build(job)),
      }
    })
  }

  async function* prune({
    filter,
    all,
    keepDuration,
    reservedSpace: reservedBytes,
    maxUsedSpace: maxUsedBytes,
    minFreeSpace: minFreeBytes,
  }: buildkit.control.PruneRequest): AsyncGenerator<Uint8Array> {
    const matches = cacheFilter(filter)
    const before = new Map((await backend.cached()).map((entry) => [entry.ID, entry]))
    const { ids } = await backend.prune({
      ...(keepDuration > 0 && { untilMs: clock.nowMs() - keepDuration / 1e6 }),
      all,
      reservedBytes,
      maxUsedBytes,
      minFreeBytes,
      matches,
    })
    for (const id of ids) {
      const entry = before.get(id)
      if (entry) yield messages.UsageRecord.encode(usageOf(entry)).finish()
    }
  }

  return [
    unary(`${service}/Info`, messages.Empty, messages.InfoResponse, () => ({ buildkitVersion })),
    unary(`${service}/ListWorkers`, messages.Empty, messages.ListWorkersResponse, () => ({
      record: [workerOf(backend, version)],
    })),
    bytesStream(`${service}/Session`, buildkit.session.BytesMessage, (connection, call) =>
      backend.session(ownId(call.user?.name, call.header('x-docker-expose-session-uuid')), connection),
    ),
    unary(`${service}/Solve`, messages.SolveRequest, messages.SolveResponse, solve),
    serverStream(`${service}/Status`, messages.StatusRequest, async function* (request, call) {
      const [ref, signal] = [ownId(call.user?.name, request.ref), call.signal]
      const log = jobs.findUnread(ref) ? undefined : await history.log(ref)
      yield* log ?? (await jobs.find(ref, signal)).messages(signal)
    }),
    unary(`${service}/DiskUsage`, messages.DiskUsageRequest, messages.DiskUsageResponse, async ({ filter }) => {
      const matches = cacheFilter(filter)
      return { record: (await backend.cached()).filter(matches).map(usageOf) }
    }),
    serverStream(`${service}/Prune`, messages.PruneRequest, prune),
    serverStream(
      `${service}/ListenBuildHistory`,
      messages.BuildHistoryRequest,
      async function* (request, { signal, user }) {
        // Records have the arguments of all stacks' builds. A refusal would fail `buildx build --metadata-file`.
        if (!user) yield* history.events(request, signal)
      },
      // Clients compute with it how long a build has been running.
      () => ({ 'buildkit-current-timestamp': rfc3339(clock.nowMs()) }),
    ),
    unary(`${service}/UpdateBuildHistory`, messages.UpdateBuildHistoryRequest, messages.Empty, async (request) => {
      const { ref, pinned, delete: remove, finalize } = request
      // Records are complete when the build is.
      if (!finalize) await history.update(ref, { pinned, remove })
      return {}
    }),
  ]
}

/** This host as BuildKit's worker. */
export function workerOf(
  backend: Pick<BuildKitBackend, 'platforms' | 'hostGateways'>,
  version?: string,
): buildkit.control.IWorkerRecord {
  const gateways = backend.hostGateways()
  // Clients accept one address, so use the IPv4 one if there is one.
  const gateway = gateways.find((address) => isIPv4(address)) ?? gateways[0]
  return {
    id: 'skep',
    // With this label alone, clients of the driver `docker` request archives and let the daemon push.
    labels: {
      'org.mobyproject.buildkit.worker.executor': 'oci',
      'org.mobyproject.buildkit.worker.snapshotter': 'overlayfs',
      ...(gateway !== undefined && { 'org.mobyproject.buildkit.worker.moby.host-gateway-ip': gateway }),
    },
    platforms: backend.platforms().map(({ os, architecture, variant = '' }) => ({ os, architecture, variant })),
    ...(version !== undefined && { buildkitVersion: { package: 'skep', version, revision: '' } }),
  }
}

function requireSupported(request: buildkit.control.SolveRequest): void {
  if (request.sourcePolicy.length > 0 || request.sourcePolicySession !== '')
    throw new StatusError(
      'unsupported',
      'policies about the sources of a build are not supported by this daemon: without them, build with --policy disabled=true',
    )
  if (request.proxyNetwork)
    throw new StatusError('unsupported', 'a proxy for the network of builds is not supported by this daemon')
  requireCaches(request.cache?.exports ?? [])
}

export function exportersOf({
  exporters,
  exporterDeprecated,
  exporterAttrsDeprecated,
}: buildkit.control.SolveRequest): Export[] {
  if (exporters.length > 0) return exporters.map(({ type, attrs }) => ({ type: type ?? '', attributes: attrs ?? {} }))
  return exporterDeprecated === '' ? [] : [{ type: exporterDeprecated, attributes: exporterAttrsDeprecated }]
}

function usageOf({
  ID,
  InUse,
  Size,
  CreatedAt,
  LastUsedAt,
  UsageCount,
  Description,
  Type,
  Shared,
  Parents,
}: BuildCache): buildkit.control.IUsageRecord {
  return {
    id: ID ?? '',
    inUse: InUse ?? false,
    mutable: true,
    size: Size ?? 0,
    usageCount: UsageCount ?? 0,
    description: Description ?? '',
    recordType: Type ?? 'regular',
    shared: Shared ?? false,
    parents: Parents ?? [],
    ...timeField('createdAt', CreatedAt),
    ...timeField('lastUsedAt', LastUsedAt),
  }
}

function timeField(
  name: 'createdAt' | 'lastUsedAt',
  text: string | null | undefined,
): Partial<buildkit.control.IUsageRecord> {
  const ms = Date.parse(text ?? '')
  return Number.isNaN(ms) ? {} : { [name]: timestamp(ms) }
}

type Matcher = (entry: BuildCache) => boolean

/**
 * containerd's filters, as far as clients use them: terms `field==value`, `field!=value`, `field~=pattern` or `field`.
 * Terms joined by commas must all match, and one of several filters must. Throws `invalid` for others.
 */
function cacheFilter(filters: readonly string[]): Matcher {
  const alternatives = filters
    .filter((filter) => filter !== '')
    .map((filter) => {
      if (filter.length > filterLengthMax) throw invalid(`a filter has at most ${filterLengthMax} characters`)
      const terms = filter.split(',').map(termOf)
      return (entry: BuildCache) => terms.every((matches) => matches(entry))
    })
  return (entry) => alternatives.length === 0 || alternatives.some((matches) => matches(entry))
}

const fields: Readonly<Record<string, (entry: BuildCache) => string>> = {
  id: ({ ID }) => ID ?? '',
  parents: ({ Parents }) => (Parents ?? []).join(','),
  description: ({ Description }) => Description ?? '',
  type: ({ Type }) => Type ?? '',
  inuse: ({ InUse }) => (InUse === true ? 'true' : ''),
  mutable: () => 'true',
  immutable: () => '',
  shared: ({ Shared }) => (Shared === true ? 'true' : ''),
  private: ({ Shared }) => (Shared === true ? '' : 'true'),
}

function termOf(term: string): Matcher {
  const [, name = '', operator, value = ''] = /^([a-z]+)(?:(==|!=|~=)(.*))?$/s.exec(term.trim()) ?? []
  const read = fields[name]
  if (!read) throw invalid(`invalid filter ${JSON.stringify(term)}`)
  const wanted = value.replace(/^"(.*)"$/s, '$1')
  if (operator === undefined) return (entry) => read(entry) !== ''
  if (operator === '==') return (entry) => read(entry) === wanted
  if (operator === '!=') return (entry) => read(entry) !== wanted
  try {
    const pattern = new RegExp(wanted)
    return (entry) => pattern.test(read(entry))
  } catch (thrown) {
    throw invalid(`invalid filter ${JSON.stringify(term)}: ${messageOf(thrown)}`, thrown)
  }
}
