import { request as httpRequest, type IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { onAbort } from '#base/abort.js'
import { parseErrorCode, ErrorKind, messageOf, StatusError, unavailable, withMessage } from '#base/errors.js'
import {
  backupPath,
  credentialsHeader,
  type BackupCall,
  type BackupMessage,
  type BackupQuery,
  type BackupVerb,
} from '#model/data/volume-backup.js'
import { errorCodeHeader } from '#model/engine-api/extensions.js'
import type { BackupsBackend } from './backups-backend.js'
import { httpStatusOf } from '../error-status.js'

const lineCharactersMax = 64 * 1024 * 1024

/** The backups of another node, through its Engine API, so that its authorization plugins see the requests. */
export function nodeBackups(name: string, connect: () => Promise<Duplex>): BackupsBackend['here'] {
  async function send<T>(verb: BackupVerb, call: BackupCall, query: BackupQuery = {}): Promise<T> {
    const connection = await connect()
    using _aborted = onAbort(call.signal, () => connection.destroy())
    try {
      const result = await readResult<T>(await sendRequest(connection, verb, call, query), call)
      // Not a reset, because HTTP/2 takes many of them for an attack.
      connection.end().resume()
      return result
    } catch (thrown) {
      connection.destroy()
      call.signal.throwIfAborted()
      if (thrown instanceof StatusError) throw withMessage(thrown, `on ${name}: ${thrown.message}`)
      throw unavailable(`the connection to ${name} broke (${messageOf(thrown)}): run the command again`, thrown)
    }
  }
  return {
    backUp: (request) => send('backup', request, { init: request.forceInit, beside: request.beside?.join(',') }),
    list: (request) => send('backups', request),
    restore: (request) =>
      send(request.as === undefined ? 'restore' : 'restore-as', request, {
        as: request.as,
        at: request.atMs === undefined ? undefined : (request.atMs / 1000).toFixed(3),
        id: request.id,
        alone: request.isAlone,
        allowForeign: request.allowForeign,
        takeOver: request.takesOver,
        dryRun: request.isDryRun,
      }),
  }
}

function sendRequest(
  connection: Duplex,
  verb: BackupVerb,
  call: BackupCall,
  query: BackupQuery,
): Promise<IncomingMessage> {
  const search = new URLSearchParams({ repository: call.repository })
  for (const [name, value] of Object.entries({ ...query, stack: call.stack }))
    if (value) search.set(name, String(value))
  return new Promise((resolve, reject) => {
    const headers = { connection: 'keep-alive', [credentialsHeader]: Buffer.from(call.credentials).toString('base64') }
    const path = `${backupPath(call.volume, verb)}?${search.toString()}`
    httpRequest(
      { method: verb === 'backups' ? 'GET' : 'POST', path, headers, createConnection: () => connection },
      resolve,
    )
      .on('error', reject)
      .end()
  })
}

/** Each answer is lines of JSON: a list, an error, or progress that ends with a result or an error. */
async function readResult<T>(response: IncomingMessage, call: BackupCall): Promise<T> {
  let rest = ''
  let result: T | undefined
  for await (const chunk of response.setEncoding('utf8') as AsyncIterable<string>) {
    const lines = chunk.split('\n')
    lines[0] = `${rest}${lines[0]}`
    rest = lines.pop() ?? ''
    if (rest.length > lineCharactersMax) throw new StatusError('exhausted', 'its answer is too large')
    for (const line of lines) {
      const message = JSON.parse(line) as BackupMessage<T> & { message?: string }
      if (response.statusCode !== 200)
        throw errorOf({ ...message, code: response.statusCode ?? 500, errorCode: response.headers[errorCodeHeader] })
      if (message.errorDetail) throw errorOf(message.errorDetail)
      const { status: phase, progressDetail: { current: doneBytes = 0, total: totalBytes = 0 } = {} } = message
      if (phase) call.onProgress?.({ phase, waitsFor: message.waitsFor, doneBytes, totalBytes })
      else result = Array.isArray(message) ? (message as T) : message.aux
    }
  }
  if (result === undefined) throw new Error('its answer has no result')
  return result
}

function errorOf(sent: { code?: number; message?: string; errorCode?: unknown }): Error {
  const { code: status, message = 'unknown error', errorCode } = sent
  const kind = Object.values(ErrorKind).find((one) => httpStatusOf(new StatusError(one, '')) === status)
  return new StatusError(kind ?? 'internal', message, { errorCode: parseErrorCode(errorCode) })
}
