import { createHash, createHmac } from 'node:crypto'
import { posix } from 'node:path'
import { unavailable } from '#base/errors.js'
import type { Credentials } from '#model/data/backup-repository.js'
import { readBody, Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { version } from '#sys/version.js'
import type { ResticAccess, ResticDeps } from '../restic.js'
import type { FolderFiles } from './folder-files.js'

type Method = 'GET' | 'PUT' | 'DELETE'

interface S3Request {
  method: Method
  url: URL
  region: string
  body?: Buffer
}

const defaultRegion = 'us-east-1'
const answerBytesMax = 64 * 1024

interface S3Answer {
  status: number
  text: string
}

/** It finds the bucket and its region as restic does. */
export function openS3Folder(deps: ResticDeps, access: ResticAccess, folder: string): FolderFiles {
  const { endpoint, bucket, prefix } = splitAddress(access.repository.text)
  const folderPath = posix.join('/', prefix, folder, '/')
  let knownRegion = access.credentials.AWS_DEFAULT_REGION
  const findRegion = async (signal: AbortSignal): Promise<string> => {
    const url = new URL(`/${bucket}/?location=`, endpoint)
    knownRegion ||= readRegion((await send(deps, access, { method: 'GET', url, region: defaultRegion }, signal)).text)
    return knownRegion
  }
  const ask = async (method: Method, path: string, signal: AbortSignal, body?: Buffer): Promise<S3Answer> => {
    const [url, region] = [new URL(`/${bucket}${path}`, endpoint), await findRegion(signal)]
    // Amazon's general endpoint only redirects to that of the region.
    if (url.host === 's3.amazonaws.com' && region !== defaultRegion) url.host = `s3.${region}.amazonaws.com`
    return send(deps, access, { method, url, region, ...(body && { body }) }, signal)
  }
  const demand = async (...request: Parameters<typeof ask>): Promise<string> => {
    const { status, text } = await ask(...request)
    if (status >= 300)
      throw unavailable(
        `${new URL(endpoint).host} answers ${status} ${/<Code>(\w{1,64})</.exec(text)?.[1] ?? ''}`.trim(),
      )
    return text
  }
  const listing = `/?list-type=2&prefix=${encodePath(folderPath.slice(1)).replaceAll('/', '%2F')}`
  return {
    async create(signal) {
      if ((await ask('GET', listing, signal)).status !== 404) return
      const region = await findRegion(signal)
      const place = `<CreateBucketConfiguration><LocationConstraint>${region}</LocationConstraint></CreateBucketConfiguration>`
      // Another host may have been quicker.
      await ask('PUT', '/', signal, Buffer.from(region === defaultRegion ? '' : place))
    },
    async put(name, content, signal) {
      await demand('PUT', encodePath(folderPath + name), signal, content)
    },
    async list(signal) {
      const keys = (await demand('GET', listing, signal)).matchAll(/<Key>([^<]*)<\/Key>/g)
      return [...keys].map(([, key = '']) => posix.basename(key))
    },
    async remove(name, signal) {
      await demand('DELETE', encodePath(folderPath + name), signal)
    },
  }
}

async function send(
  { proxies, clock }: ResticDeps,
  { credentials }: ResticAccess,
  request: S3Request,
  signal: AbortSignal,
): Promise<S3Answer> {
  using transport = new Transport({ userAgent: `skep/${version}`, ...(proxies && { proxies }) })
  const trust = await new TrustStore([]).of([], false)
  const headers = signRequest(request, credentials, clock.nowMs())
  const answer = await transport.send({ ...request, headers, trust, signal })
  return { status: answer.status, text: (await readBody(answer, answerBytesMax)).toString() }
}

/** Only the form with a scheme is a URL, with percent escapes. */
function splitAddress(text: string): { endpoint: string; bucket: string; prefix: string } {
  const [, scheme, host = '', bucket = '', rest = ''] = /^s3:(https?:\/\/)?([^/]+)\/([^/]+)(.*)$/.exec(text) ?? []
  return { endpoint: `${scheme ?? 'https://'}${host}`, bucket, prefix: scheme ? decodeURIComponent(rest) : rest }
}

/** From the answer to GetBucketLocation, or from the error with which a server names the region that it expects. */
function readRegion(xml: string): string {
  const region = /<(?:LocationConstraint|Region)\b[^>]*>([\w-]{1,64})</.exec(xml)?.[1] ?? defaultRegion
  return region === 'EU' ? 'eu-west-1' : region
}

/** A signature covers the path with all but the unreserved characters of RFC 3986 escaped. */
function encodePath(path: string): string {
  return encodeURIComponent(path)
    .replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll('%2F', '/')
}

/** The request's headers, by "Authenticating Requests (AWS Signature Version 4)" in the API reference of Amazon S3. */
function signRequest(
  { method, url, region, body }: S3Request,
  { AWS_ACCESS_KEY_ID: keyId, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token }: Credentials,
  nowMs: number,
): Record<string, string> {
  const hash = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex')
  const time = new Date(nowMs).toISOString().replace(/[-:]|\.\d+/g, '')
  const bodyHash = hash(body ?? '')
  // They are in alphabetical order. A bucket with object lock demands the first.
  const headers = {
    ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
    host: url.host,
    'x-amz-content-sha256': bodyHash,
    'x-amz-date': time,
    ...(token && { 'x-amz-security-token': token }),
  }
  const names = Object.keys(headers).join(';')
  const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`)
  const canonical = [method, url.pathname, url.search.slice(1), ...lines, '', names, bodyHash].join('\n')
  const scope = [time.slice(0, 8), region, 's3', 'aws4_request']
  const signed = ['AWS4-HMAC-SHA256', time, scope.join('/'), hash(canonical)].join('\n')
  const signature = [...scope, signed]
    .reduce<Buffer>((key, text) => createHmac('sha256', key).update(text).digest(), Buffer.from(`AWS4${secret}`))
    .toString('hex')
  const authorization = `AWS4-HMAC-SHA256 Credential=${keyId}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`
  return { ...headers, authorization }
}
