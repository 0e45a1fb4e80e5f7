import { notFound } from '#base/errors.js'
import { buildkit } from './gen/buildkit.js'
import { serverStream, unary, type Procedure } from './grpc.js'
import type { BuildHistory } from './history.js'

const { ContentInfoRequest, ContentInfoResponse, ReadContentRequest, ReadContentResponse } = buildkit.session
const service = '/containerd.services.content.v1.Content'
/** Clients accept messages of 4 MB. */
const chunkBytes = 1024 * 1024

/**
 * A part of containerd's content service (github.com/containerd/containerd: api/services/content/v1/content.proto), from
 * which clients read the statements about builds, and their traces.
 */
export function contentProcedures(history: Pick<BuildHistory, 'blob'>): Procedure[] {
  const find = (digest: string): Uint8Array => {
    const data = history.blob(digest)
    if (!data) throw notFound(`content ${digest.slice(0, 100)}: not found`)
    return data
  }
  return [
    unary(`${service}/Info`, ContentInfoRequest, ContentInfoResponse, ({ digest }) => ({
      info: { digest, size: find(digest).length },
    })),
    serverStream(`${service}/Read`, ReadContentRequest, async function* ({ digest, offset, size }) {
      const data = find(digest)
      const end = size > 0 ? Math.min(data.length, offset + size) : data.length
      for (let at = offset; at < end; at += chunkBytes) {
        const chunk = data.subarray(at, Math.min(end, at + chunkBytes))
        yield await Promise.resolve(ReadContentResponse.encode({ offset: at, data: chunk }).finish())
      }
    }),
  ]
}
