import { invalid, StatusError } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { PluginPull } from '#client/plugins.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { registryAuthOf } from '#client/config/credentials/store.js'
import { withLatestTag, splitReference } from '#model/images/image-reference.js'
import { showProgress } from '../../progress/image-progress.js'
import { askYesNo } from '../../prune.js'

const grantFlags = {
  'disable-content-trust': flag.bool('Skip image verification', { default: true, hidden: true }),
  'grant-all-permissions': flag.bool('Give the plugin the privileges that it wants, without asking'),
} as const

export const install = verb({
  name: 'install',
  summary: 'Download a plugin and start it',
  usage: 'PLUGIN [KEY=VALUE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    ...grantFlags,
    alias: flag.string('What to call the plugin on this host'),
    disable: flag.bool('Download it without starting it'),
  },
  async run({ context, args: [remote = '', ...settings], flags }) {
    if (flags.alias !== undefined && splitReference(flags.alias).digest !== '')
      throw invalid(`invalid name: ${flags.alias}`)
    const alias = flags.alias === undefined || flags.alias === '' ? undefined : withLatestTag(flags.alias)
    const { plugins } = context.api
    const { name, progress } = await plugins.pull(
      await askForPrivileges(context, remote, flags['grant-all-permissions']),
      alias,
    )
    await showProgress(progress, context.stdout)
    if (settings.length > 0) await plugins.set(name, settings)
    if (!flags.disable) await plugins.enable(name, 0)
    context.stdout.write(`Installed plugin ${remote}\n`)
  },
})

export const upgrade = verb({
  name: 'upgrade',
  summary: 'Replace a disabled plugin with another version',
  usage: 'PLUGIN [REMOTE]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    ...grantFlags,
    'skip-remote-check': flag.bool('Do not ask if the new version comes under another name'),
  },
  async run({ context, args: [ref = '', given], flags }) {
    const { plugins } = context.api
    const { Name: name, Enabled: enabled, PluginReference: reference = '' } = await plugins.inspect(ref)
    if (enabled) throw invalid('the plugin must be disabled before upgrading')
    const remote = given ?? reference
    const [old, wanted] = [displayName(reference), displayName(remote)]
    context.stdout.write(`Upgrading plugin ${name} from ${old} to ${wanted}\n`)
    if (
      !flags['skip-remote-check'] &&
      old !== wanted &&
      !(await askYesNo(context, 'Plugin images do not match, are you sure?'))
    ) {
      throw new StatusError('cancelled', 'plugin upgrade has been cancelled')
    }
    await showProgress(
      await plugins.upgrade(name, await askForPrivileges(context, remote, flags['grant-all-permissions'])),
      context.stdout,
    )
    context.stdout.write(`Upgraded plugin ${name} to ${remote}\n`)
  },
})

/** Asks the registry for the plugin's privileges, and the user to grant them. Throws `forbidden` if refused. */
async function askForPrivileges(context: Context, remote: string, all: boolean): Promise<PluginPull> {
  const auth = await registryAuthOf(context, remote)
  const privileges = await context.api.plugins.privileges(remote, auth)
  if (!all && privileges.length > 0) {
    context.stdout.write(`Plugin ${JSON.stringify(remote)} is requesting the following privileges:\n`)
    for (const { Name: name = '', Value: values } of privileges)
      context.stdout.write(` - ${name}: [${(values ?? []).join(' ')}]\n`)
    if (!(await askYesNo(context, 'Do you grant the above permissions?')))
      throw new StatusError('forbidden', `permission denied while installing plugin ${remote}`)
  }
  return { remote, privileges, ...(auth !== undefined && { auth }) }
}

/** The name with its tag, as users write it. */
function displayName(reference: string): string {
  return withLatestTag(reference.replace(/^docker\.io\/(library\/)?/, ''))
}
