import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import { solveMessageOf } from '#model/builds/dockerfile-error.js'
import type { BuildMessage, BuildOptions } from '#model/engine-api/build.js'
import type { BuildKitBackend } from './backend.js'
import type { Export } from './exporter.js'
import type { BuildHistory, RecordedJob } from './history.js'
import { dockerfileFrontend } from './frontend.js'
import { BuildProgress } from './progress.js'

export type Emit = (message: BuildMessage) => Promise<void>

/** A request to `POST /build`. */
export interface ApiBuild extends BuildOptions {
  outputs: readonly Export[]
}

interface Recorder {
  history: BuildHistory
  backend: Pick<BuildKitBackend, 'provenance' | 'remember'>
  clock: Clock
  ids: IdSource
}

/** The length of the references that clients of BuildKit make up. */
const refLength = 25

/**
 * Runs a build that was requested with `POST /build`, and records it like those over BuildKit's API. `build` sends its
 * progress to the given function, and returns the image's id.
 */
export async function recordBuild(
  { history, backend, clock, ids }: Recorder,
  request: ApiBuild,
  emit: Emit,
  build: (emit: Emit) => Promise<string>,
): Promise<string> {
  const startedMs = clock.nowMs()
  const ref = ids.hexId().slice(0, refLength)
  const progress = new BuildProgress(clock)
  const job: RecordedJob = { progress, record: undefined, request: undefined }
  const record = (messages: readonly Buffer[]): void => {
    for (const one of messages) job.record?.(one)
  }
  const emitAndRecord: Emit = (message) => {
    record(progress.translate(message))
    return emit(message)
  }
  const name = request.tags.join(',')
  const description = {
    ref,
    frontend: dockerfileFrontend,
    attributes: frontendAttributes(request),
    exports: [{ type: 'image', attributes: name === '' ? {} : { name } }, ...request.outputs],
  }
  const response = await history.run(job, description, async () => {
    let image: string
    try {
      image = await build(emitAndRecord)
      record(progress.end())
    } catch (thrown) {
      record(progress.end(solveMessageOf(thrown)))
      throw thrown
    }
    await backend.remember(image, { ref, startedMs })
    return {
      response: { 'containerimage.digest': image, ...(name !== '' && { 'image.name': name }) },
      statements: backend.provenance(image),
    }
  })
  return response['containerimage.digest'] ?? ''
}

/** The attributes with which a client of BuildKit asks for the same (see `readFrontend`). */
function frontendAttributes(options: BuildOptions): Record<string, string> {
  const { dockerfile, remote, target, platform, noCache, pull, args, labels, namedContexts, additions } = options
  const prefixKeys = (prefix: string, values: Readonly<Record<string, string | null>>): Record<string, string> =>
    Object.fromEntries(
      Object.entries(values).flatMap(([key, value]) => (value === null ? [] : [[`${prefix}:${key}`, value]])),
    )
  const attestations = Object.entries(additions?.attestations ?? {}).map(([kind, attributes]) => [
    kind,
    Object.entries(attributes)
      .map((pair) => pair.join('='))
      .join(','),
  ])
  return {
    // A Dockerfile from outside of the context has a directory of its own.
    filename: dockerfile.slice(
      dockerfile.startsWith(`${options.namedContextsPrefix}/`) ? dockerfile.indexOf('/') + 1 : 0,
    ),
    ...(remote !== undefined && { context: remote }),
    ...(target !== undefined && { target }),
    ...(platform !== undefined && { platform }),
    ...(noCache && { 'no-cache': '' }),
    ...(pull && { 'image-resolve-mode': 'pull' }),
    ...prefixKeys('build-arg', args),
    ...prefixKeys('label', labels),
    ...prefixKeys('context', namedContexts),
    ...prefixKeys('attest', Object.fromEntries(attestations) as Record<string, string>),
  }
}
