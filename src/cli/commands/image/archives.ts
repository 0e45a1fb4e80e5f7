import { Readable } from 'node:stream'
import { invalid, messageOf, StatusError } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { splitReference } from '#model/images/image-reference.js'
import { showProgress } from '../../progress/image-progress.js'
import { fileStream, refuseIrregular, writeArchiveFile } from '../../streams/archive-file.js'
import { writeAll } from '../../streams/write-all.js'

export const load = verb({
  name: 'load',
  topLevel: 'load',
  summary: 'Add the images that "skep save" has packed',
  flags: {
    input: flag.string('Archive to read (default: standard input)', { short: 'i' }),
    platform: flag.list('Take only these platforms, such as "linux/amd64,linux/arm64"', { valueName: 'strings' }),
    quiet: flag.bool('Show no progress', { short: 'q' }),
  },
  async run({ context, flags }) {
    if (flags.input === undefined && context.stdin.isTTY) throw invalid('requested load from stdin, but stdin is empty')
    const archive = flags.input === undefined ? context.stdin : fileStream(flags.input)
    const quiet = flags.quiet || !context.stdout.isTTY
    const progress = await context.api.images.load(archive, {
      quiet,
      platforms: flags.platform.flatMap((list) => list.split(',')),
    })
    await showProgress(progress, context.stdout)
  },
})

export const save = verb({
  name: 'save',
  topLevel: 'save',
  summary: 'Pack images with their layers and tags, for "skep load"',
  usage: 'IMAGE [IMAGE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    output: flag.string('File that receives the archive (default: standard output)', { short: 'o' }),
    platform: flag.list('Take only these platforms, such as "linux/amd64,linux/arm64"', { valueName: 'strings' }),
  },
  async run({ context, args, flags }) {
    const options = { platforms: flags.platform.flatMap((list) => list.split(',')) }
    if (flags.output === undefined) {
      if (context.stdout.isTTY) throw invalid('cowardly refusing to save to a terminal. Use the -o flag or redirect')
      await writeAll(context.stdout, await context.api.images.save(args, options))
      return
    }
    refuseIrregular(flags.output, 'failed to save image')
    await writeArchiveFile(flags.output, await context.api.images.save(args, options))
  },
})

export const importVerb = verb({
  name: 'import',
  topLevel: 'import',
  summary: 'Turn a tar archive of files into an image with one layer',
  usage: 'file|URL|- [REPOSITORY[:TAG]]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    change: flag.list('Change a setting of the image with a Dockerfile line, such as "ENV MODE=test"', { short: 'c' }),
    message: flag.string("Comment for the image's history", { short: 'm' }),
    platform: flag.string('Platform of the image, such as "linux/arm64"'),
  },
  async run({ context, args: [file = '', reference], flags }) {
    const { name, tag } = splitReference(reference ?? '')
    const progress = await context.api.images.import(await archiveAt(file, context), {
      ...(reference !== undefined && { repo: name, tag }),
      ...(flags.message !== undefined && { message: flags.message }),
      ...(flags.change.length > 0 && { changes: flags.change }),
      ...(flags.platform !== undefined && { platform: flags.platform }),
    })
    await showProgress(progress, context.stdout)
  },
})

/** Opens a file, standard input for `-`, or a URL, which is fetched here, so that the daemon gets only the archive. */
async function archiveAt(location: string, { stdin, stdout, signal }: Context): Promise<Readable> {
  if (location === '-') return stdin
  if (!/^https?:\/\//.test(location)) return fileStream(location)
  stdout.write(`Downloading from ${location}\n`)
  const answer = await fetch(location, { signal }).catch((thrown: unknown) => {
    throw new StatusError(
      'unavailable',
      `${location}: ${messageOf(thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown)}`,
      { cause: thrown },
    )
  })
  if (!answer.ok || !answer.body)
    throw new StatusError('unavailable', `${location}: the server answered ${answer.status} ${answer.statusText}`)
  return Readable.fromWeb(answer.body)
}
