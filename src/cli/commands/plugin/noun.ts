import { readFileSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { createGzip } from 'node:zlib'
import { invalid, errnoOf, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { Plugin } from '#model/engine-api/plugin.js'
import { noun, verb } from '../../command.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { forEachArgument, inspectEach } from '../../each.js'
import {
  filterValues,
  inspectFormatHelp,
  listFlags,
  printInspect,
  printListing,
  type Listing,
} from '../../formatter.js'
import { withLatestTag } from '#model/images/image-reference.js'
import { naturalOrder } from '../../table.js'
import { showProgress } from '../../progress/image-progress.js'
import { ellipsis } from '../../units.js'
import { shortId } from '#base/short-id.js'
import { packFiles } from '../../archive/pack.js'
import { install, upgrade } from './install.js'
import { withConfiguredFormat } from '../../options/configured.js'

const create = verb({
  name: 'create',
  summary: 'Make a plugin of a directory that has config.json and rootfs/',
  usage: 'PLUGIN PLUGIN-DATA-DIR',
  minArgs: 2,
  flags: { compress: flag.bool('Gzip the files on their way to the daemon') },
  async run({ context, args: [name = '', given = ''], flags }) {
    const folder = resolve(given)
    if (!statSync(folder, { throwIfNoEntry: false })) throw invalid(`lstat ${folder}: no such file or directory`)
    if (!statSync(folder).isDirectory()) throw invalid('context must be a directory')
    checkConfig(join(folder, 'config.json'))
    const archive = packFiles({ path: `${folder}/.`, name: '.' })
    const packed = flags.compress ? archive.pipe(createGzip()) : archive
    if (packed !== archive) archive.once('error', (thrown) => packed.destroy(thrown))
    await context.api.plugins.create(name, packed)
    context.stdout.write(`${name}\n`)
  },
})

/** Checks a file before anything is sent. */
function checkConfig(path: string): void {
  let text: string
  try {
    text = readFileSync(path, 'utf8')
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') throw invalid(`open ${path}: no such file or directory`)
    throw thrown
  }
  try {
    JSON.parse(text)
  } catch (cause) {
    throw invalid(`${path} is not JSON: ${messageOf(cause)}`, cause)
  }
}

/** The length of texts in tables. */
const descriptionLength = 45

/** A row of `plugin ls`. */
interface Row {
  plugin: Plugin
  id: string
  description: string
}

const listing: Listing<Row> = {
  columns: {
    ID: { header: 'ID', value: ({ id }) => id },
    Name: { header: 'NAME', value: ({ plugin }) => plugin.Name },
    Description: { header: 'DESCRIPTION', value: ({ description }) => description },
    Enabled: { header: 'ENABLED', value: ({ plugin }) => plugin.Enabled },
    PluginReference: { header: 'IMAGE', value: ({ plugin }) => plugin.PluginReference ?? '' },
  },
  table: ['ID', 'Name', 'Description', 'Enabled'],
  quiet: 'ID',
}

const ls = verb({
  name: 'ls',
  aliases: ['list'],
  summary: 'Show the installed plugins, and whether they are enabled',
  flags: {
    ...listFlags,
    'no-trunc': flag.bool('Print long values in full'),
    quiet: flag.bool('Print IDs and nothing else', { short: 'q' }),
  },
  async run({ context, flags }) {
    const plugins = await context.api.plugins.list(filterValues(flags.filter))
    const rows = plugins
      .sort((a, b) => naturalOrder(a.Name, b.Name))
      .map((plugin): Row => {
        const description = plugin.Config.Description.replace(/[\r\n]/g, '')
        return flags['no-trunc']
          ? { plugin, id: plugin.Id, description }
          : { plugin, id: shortId(plugin.Id), description: ellipsis(description, descriptionLength) }
      })
    printListing(context, rows, listing, withConfiguredFormat(context, 'pluginsFormat', flags))
  },
})

const inspect = verb({
  name: 'inspect',
  summary: 'Print the full details of plugins',
  usage: 'PLUGIN [PLUGIN...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: { format: flag.string(inspectFormatHelp, { short: 'f' }) },
  run: ({ context, args, flags }) =>
    inspectEach(
      context,
      args,
      (name) => context.api.plugins.inspect(name),
      (found) => printInspect(context, found, flags.format),
    ),
})

const enable = verb({
  name: 'enable',
  summary: 'Start an installed plugin',
  usage: 'PLUGIN',
  minArgs: 1,
  flags: { timeout: flag.int('Seconds to wait for the plugin to answer', { default: 30 }) },
  async run({ context, args: [name = ''], flags }) {
    if (flags.timeout < 0) throw invalid(`negative timeout ${flags.timeout} is invalid`)
    await context.api.plugins.enable(name, flags.timeout)
    context.stdout.write(`${name}\n`)
  },
})

const disable = verb({
  name: 'disable',
  summary: 'Stop a plugin, and keep it installed',
  usage: 'PLUGIN',
  minArgs: 1,
  flags: { force: flag.bool('Stop it even if it is in use', { short: 'f' }) },
  async run({ context, args: [name = ''], flags }) {
    await context.api.plugins.disable(name, flags.force)
    context.stdout.write(`${name}\n`)
  },
})

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Delete plugins from this host',
  usage: 'PLUGIN [PLUGIN...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: { force: flag.bool('Delete it even if it is enabled', { short: 'f' }) },
  run: ({ context, args, flags }) =>
    forEachArgument(context, args, async (name) => {
      await context.api.plugins.remove(name, flags.force)
      return name
    }),
})

const set = verb({
  name: 'set',
  summary: 'Set the variables, mounts, devices or arguments of a plugin',
  usage: 'PLUGIN KEY=VALUE [KEY=VALUE...]',
  minArgs: 2,
  maxArgs: Infinity,
  interspersed: false,
  flags: {},
  run: ({ context, args: [name = '', ...changes] }) => context.api.plugins.set(name, changes),
})

const push = verb({
  name: 'push',
  summary: 'Send a plugin from this host to its registry',
  usage: 'PLUGIN[:TAG]',
  minArgs: 1,
  flags: { 'disable-content-trust': flag.bool('Skip image signing', { default: true, hidden: true }) },
  async run({ context, args: [name = ''] }) {
    const auth = await registryAuthOf(context, name)
    await showProgress(await context.api.plugins.push(withLatestTag(name), auth), context.stdout)
  },
})

export const plugin = noun('plugin', 'Install and configure Docker plugins', [
  create,
  disable,
  enable,
  inspect,
  install,
  ls,
  push,
  rm,
  set,
  upgrade,
])
