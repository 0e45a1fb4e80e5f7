import type { Clock } from '#base/clock.js'
import { invalid, messageOf } from '#base/errors.js'
import { openUrl } from './open-url.js'
import type { Progress } from './progress.js'
import type { Proxies } from '#registry/proxies.js'
import { LayerProgress } from './registry/progress-text.js'

export interface DownloadOptions {
  proxies: Proxies
  clock: Clock
  progress: Progress
  signal: AbortSignal
}

/**
 * The content of a URL, when the server starts to send it. Without a protocol, HTTP is used. Throws errors of
 * `openUrl`.
 */
export async function download(address: string, options: DownloadOptions): Promise<AsyncIterable<Uint8Array>> {
  const { progress, clock, signal } = options
  const { response, url } = await openUrl(address.includes('://') ? address : `http://${address}`, options)
  progress({ status: `Downloading from ${url.href}` })
  const shown = new LayerProgress(progress, clock, '', Number(response.headers['content-length'] ?? 0))
  async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
    let bytes = 0
    try {
      for await (const chunk of response as AsyncIterable<Buffer>) {
        bytes += chunk.length
        shown.at('Importing', bytes)
        yield chunk
      }
    } catch (thrown) {
      signal.throwIfAborted()
      throw invalid(`cannot fetch ${url.href}: ${messageOf(thrown)}`, thrown)
    } finally {
      response.destroy()
    }
    if (!response.complete) throw invalid(`cannot fetch ${url.href}: the answer was cut off`)
  }
  return read()
}
