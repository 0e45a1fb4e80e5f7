import { flag, type FlagValues } from '#base/flags.js'
import { verb } from '../../command.js'
import { rootFlags } from '../../compose/root-flags.js'
import type { Context } from '../../context.js'
import { planFlags } from '../../plan-flags.js'
import { waitFlags } from '../../progress/wait-flags.js'
import { followApplied, type Deployed } from '../../stack/apply.js'
import { deployStack } from '../../stack/deploy.js'
import { scopedName } from '../../stack/names.js'
import { parsePullMode } from '../../stack/settle-images.js'
import { NewerImages } from '../../stack/versions/newer-images.js'
import { Interruption } from './interruption.js'
import { compareOrigins } from './origin.js'
import { findProjectToDeploy } from './find-project.js'
import { readProjectToDeploy } from './project.js'
import { rehearse } from './rehearse.js'
import { reportServing, type Serving } from './serving.js'
import { offerSwarm } from './swarm.js'

const deployFlags = {
  'env-file': flag.list('Read the variables of the Compose file from this file (default: as last time, or .env)'),
  file: flag.list('Compose file to use; "-" is standard input (default: as last time, or as Compose finds it)', {
    short: 'f',
  }),
  ...planFlags,
  profile: flag.list('Also deploy the services of this profile; "" for none (default: as last time)'),
  pull: flag.string('When to take newer images and base images ("always", "missing", "never")', { default: 'policy' }),
  quiet: flag.bool('Print only questions, warnings, failures and the addresses', { short: 'q' }),
  rehearse: flag.bool('Deploy to a sealed fork of the stack first, and go on only if that works'),
  ...waitFlags,
  yes: flag.bool(
    'Create a swarm, and copy data into new volumes, without asking. It agrees to no loss and no opening',
    {
      short: 'y',
    },
  ),
} as const

export const deploy = verb({
  name: 'deploy',
  summary: 'Deploy the Compose project in this directory',
  details:
    "Builds, shows the plan, and waits until the new version serves. It asks only before it would lose or open something. A script agrees to that with --if-plan. If a service fails, the stack goes back. What the file no longer has is removed, but never a volume. Without STACK, the name is the project's, as Compose finds it. If STACK is a fork, the new version runs on the fork's data, and stays sealed.\n\nThe stack remembers its files, env files and profiles. If an env file is missing, the values that run stay. An override file that nobody has named is asked about once. With --yes, with a plan or without a terminal, it is refused: name the files with --file. So is an unset variable that had a value, or is part of a port or path.\n\nThe exit code is 0 if the new version serves, and 2 if a canary or a maintenance page still keeps visitors from it.",
  usage: '[STACK]',
  maxArgs: 1,
  flags: deployFlags,
  run: ({ context, args: [given], flags }) => deployProject(context, given, flags),
})

/** Deploys the project of a `compose run` with the service `key`, and starts none. Returns the exit code. */
export function deployStopped(
  context: Context,
  given: string | undefined,
  key: string,
  flags: { quiet: boolean; pull: string },
): Promise<number> {
  const plain = {
    'env-file': [],
    file: [],
    plan: false,
    'if-plan': undefined,
    rehearse: false,
    timeout: undefined,
    yes: false,
  }
  return deployProject(context, given, { ...plain, ...flags, profile: rootFlags(context).profile }, key)
}

async function deployProject(
  context: Context,
  given: string | undefined,
  flags: FlagValues<typeof deployFlags>,
  commandService?: string,
): Promise<number> {
  const stopped = commandService !== undefined
  const pull = parsePullMode(flags.pull)
  const envFiles = flags['env-file'].length > 0 ? flags['env-file'] : rootFlags(context)['env-file']
  const named = { files: flags.file, envFiles, profiles: flags.profile, commandService }
  const found = await findProjectToDeploy(context, named, given)
  const { stack, source } = found
  using interruption = new Interruption(context, stack)
  const mayAsk = !flags.yes && !flags.plan && flags['if-plan'] === undefined
  const { file, origin, target, ofInputs, ofName } = await readProjectToDeploy(context, found, named, mayAsk)
  const { isInSwarm, present } = target
  const services = [...Object.keys(file.services), ...file.inactive].map((key) => scopedName(stack, key))
  if (!isInSwarm && !(await offerSwarm(context, flags))) return 1
  const mentionsNewer = ['policy', 'missing'].includes(pull) && (flags.plan || !flags.quiet)
  using newerImages = mentionsNewer ? new NewerImages(context) : undefined
  const deployed = await deployStack(context, stack, file, {
    defaults: true,
    stopped,
    // The defaults remove what the file no longer has, and spare the data.
    prune: false,
    origin,
    resolveImage: 'by-pull-policy',
    pull,
    newerImages,
    withRegistryAuth: 'needed',
    build: { quiet: flags.quiet, isSideBySide: true },
    plan: flags.plan,
    ifPlan: flags['if-plan'],
    yes: flags.yes,
    brief: {
      quiet: flags.quiet,
      examine(changesSomething, replaced) {
        const facts = { stack, source, origin, services, namesFiles: flags.file.length > 0, present, replaced }
        const ofOrigin = changesSomething ? compareOrigins(facts) : { notes: [], concerns: [] }
        return {
          notes: [...ofName.notes, ...ofInputs.notes, ...(flags.plan ? ofInputs.routineNotes : []), ...ofOrigin.notes],
          concerns: [...ofName.concerns, ...ofOrigin.concerns],
        }
      },
    },
    // `compose run` has no such flag, and the plan of a deployment that starts the services is another one.
    ...(stopped && { commandFor: () => 'skep deploy' }),
    ...(flags.rehearse && { rehearse: (planned) => rehearse(context, stack, planned, flags) }),
    onApply: () => interruption.beginApplying(),
    takeover: { quiet: flags.quiet, timeout: flags.timeout },
  }).catch((thrown: unknown) => interruption.explain(thrown))
  if (typeof deployed === 'number' && (flags.plan || deployed !== 0)) return deployed
  interruption.endApplying()
  if (stopped) return 0
  // A takeover has waited already.
  const waited =
    typeof deployed === 'number'
      ? { revision: undefined, isOwn: true, isChanged: true, isTakeover: true }
      : await follow(context, deployed, flags)
  return reportServing(context, { stack, ...waited, quiet: flags.quiet }).catch((thrown: unknown) =>
    interruption.explain(thrown),
  )
}

/** Waits for what has no good verdict yet. */
async function follow(
  context: Context,
  { stack, specs, applied, settled }: Deployed,
  { quiet, timeout }: FlagValues<typeof deployFlags>,
): Promise<Pick<Serving, 'revision' | 'isOwn' | 'isChanged'>> {
  const open = specs.filter(({ Name: name = '' }) => !settled?.has(name))
  const newest = applied.Revision === undefined ? (await context.api.stacks.inspect(stack)).Revisions.at(-1) : undefined
  // An interrupted command has left its revision running, and this one takes over the wait.
  const followed = newest?.Outcome === 'running' ? { ...applied, Revision: newest.Number } : applied
  const isOwn = followed.Revision !== undefined
  if (open.length === 0 && !isOwn) return { revision: undefined, isOwn, isChanged: false }
  await followApplied(
    context,
    { stack, specs: open, applied: followed },
    { quiet, timeout, acceptsRun: true, isBrief: true },
  )
  return { revision: followed.Revision ?? newest?.Number, isOwn, isChanged: true }
}
