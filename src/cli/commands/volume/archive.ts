import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { fileStream, refuseIrregular, writeArchiveFile } from '../../streams/archive-file.js'
import { writeAll } from '../../streams/write-all.js'
import { escapeInLines } from '../../terminal-text.js'

export const exportVerb = verb({
  name: 'export',
  summary: 'Pack the files of a volume with tar',
  usage: 'VOLUME',
  minArgs: 1,
  flags: { output: flag.string('File that receives the archive (default: standard output)', { short: 'o' }) },
  async run({ context, args: [name = ''], flags }) {
    if (flags.output === undefined) {
      if (context.stdout.isTTY) throw invalid('cowardly refusing to save to a terminal. Use the -o flag or redirect')
      await writeAll(context.stdout, await context.api.volumes.export(name))
      return
    }
    refuseIrregular(flags.output, 'failed to export volume')
    await writeArchiveFile(flags.output, await context.api.volumes.export(name))
  },
})

export const importVerb = verb({
  name: 'import',
  summary: 'Merge a tar archive into an existing volume',
  usage: 'VOLUME FILE|-',
  minArgs: 2,
  maxArgs: 2,
  flags: {},
  async run({ context, args: [name = '', source = ''] }) {
    if (source === '-' && context.stdin.isTTY) throw invalid('STDIN is a terminal: name the archive, or redirect it')
    const warnings = await context.api.volumes.import(name, source === '-' ? context.stdin : fileStream(source))
    for (const warning of warnings) context.stderr.write(escapeInLines(`WARNING: ${warning}\n`))
  },
})
