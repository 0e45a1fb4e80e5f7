import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { refuseIrregular, writeArchiveFile } from '../../streams/archive-file.js'
import { writeAll } from '../../streams/write-all.js'
import { splitReference } from '#model/images/image-reference.js'

export const exportVerb = verb({
  name: 'export',
  topLevel: 'export',
  summary: 'Pack the files of a container with tar',
  usage: 'CONTAINER',
  minArgs: 1,
  flags: { output: flag.string('File that receives the archive (default: standard output)', { short: 'o' }) },
  async run({ context, args: [container = ''], flags }) {
    if (flags.output === undefined) {
      if (context.stdout.isTTY) throw invalid('cowardly refusing to save to a terminal. Use the -o flag or redirect')
      await writeAll(context.stdout, await context.api.containers.export(container))
      return
    }
    refuseIrregular(flags.output, 'failed to export container')
    await writeArchiveFile(flags.output, await context.api.containers.export(container))
  },
})

export const commit = verb({
  name: 'commit',
  topLevel: 'commit',
  summary: 'Save the files of a container as an image',
  usage: 'CONTAINER [REPOSITORY[:TAG]]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    author: flag.string("Who to record as the image's author", { short: 'a' }),
    change: flag.list('Change a setting of the image with a Dockerfile line, such as "ENV MODE=test"', { short: 'c' }),
    message: flag.string("Comment for the image's history", { short: 'm' }),
    pause: flag.bool('Freeze the container while its files are read', { short: 'p', default: true }),
  },
  async run({ context, args: [container = '', reference], flags }) {
    const { name, tag } = splitReference(reference ?? '')
    const { Id: id } = await context.api.containers.commit(container, {
      pause: flags.pause,
      ...(reference !== undefined && { repo: name, tag }),
      ...(flags.message !== undefined && { comment: flags.message }),
      ...(flags.author !== undefined && { author: flags.author }),
      ...(flags.change.length > 0 && { changes: flags.change }),
    })
    context.stdout.write(`${id}\n`)
  },
})
