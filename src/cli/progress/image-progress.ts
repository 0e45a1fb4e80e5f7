import { StatusError } from '#base/errors.js'
import type { ImageProgress } from '#client/images.js'
import type { Context, OutputStream } from '../context.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { withLatestTag, splitReference } from '#model/images/image-reference.js'
import { ProgressLines } from './lines.js'
import { humanSize } from '#base/byte-size.js'

export interface PullShown {
  platform?: string | undefined
  quiet?: boolean
  /** Pull all tags of the repository. */
  all?: boolean
  out: OutputStream
}

/** Asks the daemon to pull an image, and shows the progress. Throws the daemon's errors. */
export async function pullImage(context: Context, image: string, options: PullShown): Promise<void> {
  const { name, tag, digest } = splitReference(image)
  const auth = await registryAuthOf(context, name)
  const progress = await context.api.images.pull(name, {
    ...(!options.all && { tag: digest || tag || 'latest' }),
    ...(options.platform && { platform: options.platform }),
    ...(auth !== undefined && { auth }),
  })
  await showProgress(progress, options.quiet ? undefined : options.out)
}

/** Shows the lines of a pull, load or import. Throws if a line contains an error. */
export async function showProgress(
  progress: AsyncIterable<ImageProgress>,
  out: OutputStream | undefined,
): Promise<void> {
  const lines = new ProgressLines(out)
  for await (const { id, status = '', stream, progressDetail, error } of progress) {
    if (error !== undefined) throw new StatusError('internal', error)
    const { current = 0, total = 0 } = progressDetail ?? {}
    if (stream !== undefined) out?.write(stream)
    else if (id !== undefined && total > 0) {
      lines.show({
        id,
        text: status,
        bar: { current, total, counts: `${humanSize(current).padStart(8)}/${humanSize(total)}` },
      })
    } else if (id !== undefined) lines.show({ id, text: status })
    else if (status !== '') lines.show({ text: status })
  }
  lines.end()
}

/** The message of `docker run` for a missing image. */
export function unableToFind(image: string): string {
  return `Unable to find image '${withLatestTag(image)}' locally`
}
