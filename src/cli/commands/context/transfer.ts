import { createReadStream, existsSync } from 'node:fs'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { packContext, unpackContext, type PortableContext } from '../../context-archive.js'
import { managersOf, obtainEnvironmentKey, readTls } from '#client/config/contexts/endpoint.js'
import { formatKey, keyVariable, type PortableKey } from '#client/config/contexts/portable-key.js'
import { checkName, defaultContextName } from '#client/config/contexts/store.js'
import { writeArchiveFile } from '../../streams/archive-file.js'
import { writeAll } from '../../streams/write-all.js'
import { contextOf, storeOf } from './stored.js'

export const exportContext = verb({
  name: 'export',
  summary: 'Pack a context for use on another machine',
  usage: 'CONTEXT [FILE|-]',
  minArgs: 1,
  maxArgs: 2,
  flags: { key: flag.bool(`Print a user's context as one line, for the environment variable ${keyVariable}`) },
  async run({ context, args, flags }) {
    const [name = '', file = `${name}.dockercontext`] = args
    const portable = await readPortable(context, name)
    if (flags.key) {
      if (args.length > 1 && file !== '-') throw invalid('--key prints to standard output: leave the file out')
      context.stdout.write(`${formatKey(keyOf(portable))}\n`)
      return
    }
    const archive = packContext(portable)
    if (file === '-') {
      if (context.stdout.isTTY) throw invalid('cowardly refusing to export to a terminal, specify a file path')
      await writeAll(context.stdout, archive)
      return
    }
    // An existing file may be the only copy of its keys.
    if (existsSync(file)) throw invalid(`open ${file}: file exists`)
    await writeArchiveFile(file, archive)
    context.stderr.write(`Written file "${file}"\n`)
  },
})

async function readPortable(context: Context, name: string): Promise<PortableContext> {
  const stored = contextOf(context, name)
  const key = name === defaultContextName ? await obtainEnvironmentKey(context.globals, context.environment) : undefined
  if (!key) return { ...stored, skipVerify: stored.tls?.skipVerify ?? false, tls: readTls(stored) }
  const { managers, ...tls } = key
  return { name, description: '', host: `tcp://${managers[0]}`, skipVerify: false, tls, managers }
}

function keyOf(portable: PortableContext): PortableKey {
  const { ca, cert, key } = portable.tls
  if (!portable.managers || !ca || !cert || !key)
    throw invalid(`context "${portable.name}" has no key of a user: create one with "skep context join"`)
  return { ca, cert, key, managers: managersOf(portable) }
}

export const importContext = verb({
  name: 'import',
  summary: 'Add a context that "skep context export" has packed',
  usage: 'CONTEXT FILE|-',
  minArgs: 2,
  flags: {},
  async run({ context, args: [name = '', file = ''] }) {
    const store = storeOf(context)
    checkName(name)
    if (store.has(name)) throw invalid(`context "${name}" already exists`)
    const { description, host, skipVerify, tls, managers } = await unpackContext(
      file === '-' ? context.stdin : createReadStream(file),
    )
    const hasTls = skipVerify || Object.keys(tls).length > 0
    store.save({
      name,
      description,
      host,
      managers,
      ...(hasTls && { tls: { ...store.keepTls(name, tls), ...(skipVerify && { skipVerify }) } }),
    })
    context.stdout.write(`${name}\n`)
    context.stderr.write(`Successfully imported context "${name}"\n`)
  },
})
