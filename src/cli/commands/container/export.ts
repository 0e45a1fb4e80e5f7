import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { refuseIrregular, writeArchiveFile } from '../../streams/archive-file.js'
import { writeAll } from '../../streams/write-all.js'
import { splitReference } from '#model/images/image-reference.js'

export const exportVerb = verb({
  name: 'export',
  topLevel: 'export',
  summary: "Export a container's filesystem as a tar archive",
  usage: 'CONTAINER',
  minArgs: 1,
  flags: { output: flag.string('Write to a file, instead of STDOUT', { short: 'o' }) },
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
  summary: "Create a new image from a container's changes",
  usage: 'CONTAINER [REPOSITORY[:TAG]]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    author: flag.string('Author (e.g., "John Hannibal Smith <hannibal@a-team.com>")', { short: 'a' }),
    change: flag.list('Apply Dockerfile instruction to the created image', { short: 'c' }),
    message: flag.string('Commit message', { short: 'm' }),
    pause: flag.bool('Pause container during commit', { short: 'p', default: true }),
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
