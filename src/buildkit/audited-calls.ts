import type { sendUnaryData, ServerUnaryCall, UntypedHandleCall } from '@grpc/grpc-js'
import { StatusError } from '#base/errors.js'
import { exportersOf } from './control.js'
import { buildkit } from './gen/buildkit.js'

export interface BuildAction {
  name: string
  /** If false, only a refusal is recorded. */
  isAlwaysRecorded: boolean
  /** The names of the images that it makes. */
  object?: string
}

/** Begins the audit log's entry for a call. */
export type BeginAudit = (action: BuildAction) => { fail(thrown: unknown): void; end(): void }

/** The handler of the method at `path`, whose calls now reach the audit log. */
export function withAudit(path: string, handler: UntypedHandleCall, begin: BeginAudit): UntypedHandleCall {
  return (call: ServerUnaryCall<Buffer, Buffer>, done?: sendUnaryData<Buffer>) => {
    let audited: ReturnType<BeginAudit> | undefined = begin(actionOf(path, call.request))
    const end = (thrown?: unknown): void => {
      if (thrown) audited?.fail(thrown)
      audited?.end()
      audited = undefined
    }
    const endWith = (error: unknown): void => end((error instanceof Error && error.cause) || error)
    const answer: sendUnaryData<Buffer> = (error, ...rest) => {
      endWith(error)
      done?.(error, ...rest)
    }
    call.once('cancelled', () => end(new StatusError('cancelled', 'the client went away')))
    if (!done) call.prependOnceListener('error', endWith).once('finish', () => end())
    Reflect.apply(handler, undefined, [call, done && answer])
  }
}

function actionOf(path: string, request: Buffer): BuildAction {
  const method = path.replace('/moby.buildkit.v1.Control/', '')
  try {
    if (method === 'Solve') {
      const solve = buildkit.control.SolveRequest.decode(request)
      const exporters = exportersOf(solve)
      const object = exporters.flatMap(({ attributes }) => attributes['name'] ?? []).join()
      // Clients find out what the builder can do with internal builds that have no result.
      return { name: 'image build', isAlwaysRecorded: !solve.internal || exporters.length > 0, object }
    }
    if (method === 'UpdateBuildHistory') {
      const { ref, finalize } = buildkit.control.UpdateBuildHistoryRequest.decode(request)
      return { name: 'build history update', isAlwaysRecorded: !finalize, object: ref }
    }
  } catch {
    // The handler refuses a message that cannot be read.
  }
  return { name: method === 'Prune' ? 'build prune' : 'build connect', isAlwaysRecorded: method === 'Prune' }
}
