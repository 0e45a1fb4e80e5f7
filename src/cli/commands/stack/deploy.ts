import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { limited } from '#model/settings/warnings.js'
import { parseLifetime } from '#model/stacks/stack-lifetime.js'
import { checkStackName } from '#model/stacks/stack.js'
import { wrongSettingValues } from '#compose/setting-keys.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { applyFlags, followStack, isDetached } from '../../stack/apply.js'
import { deployStack } from '../../stack/deploy.js'
import { configText } from '../../stack/config.js'
import { listFileWarnings, listIgnoredSettings } from '../../stack/file-warnings.js'
import type { StackFile } from '../../stack/load.js'
import { findStackOfFiles } from '../../stack/own-stack/resolve.js'
import { readSettingsOf, readStackFile } from '../../stack/read-file.js'
import { warnOfUnreachableSites } from '../../unreachable-sites.js'

const composeFile = flag.list(
  'Compose file to use; "-" is standard input (default: the Compose file in the current directory)',
  {
    short: 'c',
    valueName: 'strings',
  },
)
const envFile = flag.list('Read the variables of the Compose file from this file instead of .env')
const resolutions = ['always', 'changed', 'never'] as const

export const deploy = verb({
  name: 'deploy',
  aliases: ['up'],
  summary: 'Make a stack match its Compose file',
  details:
    'A new stack replaces the Compose project of its name on this host, on the same data and with one pause. The command then always waits. If the stack fails, --timeout passes or the command is interrupted, the project runs again. --plan says what the stack does differently.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: {
    build: flag.bool('Build the images of services that have "build" before deploying'),
    'compose-file': composeFile,
    'env-file': envFile,
    ...applyFlags,
    yes: flag.bool('Show no plan, and copy the data of project directories into new volumes without asking', {
      short: 'y',
    }),
    lifetime: flag.string(
      'Remove the stack this long after its last deployment (7d, "7d,volumes" to delete its volumes too, or "none"); later deployments keep it',
    ),
    prune: flag.bool('Remove the services, networks, secrets and configs that have left the file'),
    'resolve-image': flag.string(
      `When to ask the registry for a tag's digest and platforms ("always", "changed", "never")`,
      { default: 'always' },
    ),
    'with-registry-auth': flag.bool('Give the nodes your registry login, so that they can pull private images'),
  },
  async run({ context, args: [named], flags, given: givenFlags }) {
    if (named !== undefined) checkStackName(named)
    const resolveImage = resolutions.find((one) => one === flags['resolve-image'])
    if (!resolveImage) throw invalid(`Invalid option ${flags['resolve-image']} for flag --resolve-image`)
    if (flags.lifetime !== undefined) parseLifetime(flags.lifetime)
    const given = named ?? (await findStackOfFiles(context, pathsOf(flags['compose-file']), flags['env-file']))
    const project = await load(context, flags, true, given)
    const stack = given ?? (project.environment.get('COMPOSE_PROJECT_NAME') || project.name)
    if (stack === undefined)
      throw invalid(
        "'skep stack deploy' requires 1 argument: the name of the stack, unless the Compose file has a name",
      )
    checkStackName(stack)
    const deployed = await deployStack(context, stack, project, {
      prune: flags.prune,
      lifetime: flags.lifetime,
      resolveImage,
      withRegistryAuth: flags['with-registry-auth'],
      ...(flags.build && { build: { quiet: flags.quiet } }),
      plan: flags.plan,
      ifPlan: flags['if-plan'],
      yes: flags.yes,
      takeover: { quiet: flags.quiet, timeout: flags.timeout },
    })
    if (typeof deployed === 'number') return deployed
    const detach = isDetached(flags, givenFlags)
    const code = await followStack(context, deployed, { ...flags, detach })
    if (!detach) await warnOfUnreachableSites(context, stack)
    return code
  },
})

export const config = verb({
  name: 'config',
  summary: 'Print the Compose files as one, with their variables filled in',
  flags: {
    'compose-file': composeFile,
    'env-file': envFile,
    'skip-interpolation': flag.bool('Leave variables as they are written'),
  },
  async run({ context, flags }) {
    const interpolate = !flags['skip-interpolation']
    const project = await load(context, flags, interpolate)
    const text = await configText(project, interpolate)
    warn(context, listFileWarnings(project))
    warn(
      context,
      limited(
        listIgnoredSettings(project).map(({ sentence }) => sentence),
        'settings have no effect',
      ),
    )
    if (interpolate) warn(context, wrongSettingValues(project))
    context.stdout.write(text)
  },
})

const pathsOf = (files: readonly string[]): string[] => files.flatMap((one) => one.split(','))

function load(
  context: Context,
  { 'compose-file': files, 'env-file': envFiles }: Record<'compose-file' | 'env-file', readonly string[]>,
  interpolate: boolean,
  stack?: string,
): Promise<StackFile> {
  return readStackFile(context, pathsOf(files), { ...readSettingsOf(context), envFiles, interpolate, stack })
}

function warn({ stderr }: Context, sentences: readonly string[]): void {
  for (const sentence of sentences) stderr.write(`WARNING: ${sentence}\n`)
}
