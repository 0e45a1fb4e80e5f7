import { invalid } from '#base/errors.js'
import { flag, type FlagTable, type FlagValues } from '#base/flags.js'
import { verb, type Verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument } from '../../each.js'
import { errorText } from '../../errors.js'
import { confirmWarning, printPruned, pruneFilters, pruneFlags } from '../../prune.js'
import { onContainerOrService } from './meant-service.js'

type Containers = Context['api']['containers']

/** A verb that applies one action to each container and prints its name. */
function each<const T extends FlagTable>(
  name: string,
  summary: string,
  flags: T,
  act: (containers: Containers, ref: string, flags: FlagValues<T>) => Promise<void>,
): Verb {
  return verb({
    name,
    topLevel: name,
    summary,
    usage: 'CONTAINER [CONTAINER...]',
    minArgs: 1,
    maxArgs: Infinity,
    flags,
    run: ({ context, args, flags: values }) =>
      forEachArgument(context, args, async (ref) => {
        await act(context.api.containers, ref, values)
        return ref
      }),
  })
}

const stopFlags = {
  signal: flag.string('Which signal to send, by name or number', { short: 's' }),
  timeout: flag.int('Seconds that a container has to exit before it is killed', { short: 't' }),
  time: flag.int('Seconds that a container has to exit before it is killed', { hidden: true }),
} as const

function stopOptions({ signal, timeout, time }: FlagValues<typeof stopFlags>): { seconds?: number; signal?: string } {
  const seconds = timeout ?? time
  return { ...(seconds !== undefined && { seconds }), ...(signal !== undefined && { signal }) }
}

export const stop = each(
  'stop',
  'Ask containers to exit, and kill those that take too long',
  stopFlags,
  (containers, ref, flags) => containers.stop(ref, stopOptions(flags)),
)
export const restart = verb({
  name: 'restart',
  topLevel: 'restart',
  summary: 'Stop containers and start them again',
  details:
    'A name that no container has stands for a service, such as "web" in the directory of a stack. Its tasks restart in a rolling update.',
  usage: 'CONTAINER|SERVICE [CONTAINER|SERVICE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: stopFlags,
  run: ({ context, args, flags, given }) =>
    forEachArgument(context, args, async (ref) => {
      await onContainerOrService(
        context,
        ref,
        () => context.api.containers.restart(ref, stopOptions(flags)),
        async ({ service, own }) => {
          const { restartInWaves, restartOnStack, warnOfStopFlags } = await import('../../compose/on-stack/restart.js')
          if (given.size > 0) warnOfStopFlags(context)
          await (own ? restartOnStack(context, own.stack, [own.key]) : restartInWaves(context, [[service]]))
        },
      )
      return ref
    }),
})
export const kill = each(
  'kill',
  'End containers at once, or send them a signal',
  { signal: flag.string('Which signal to send, by name or number', { short: 's' }) },
  (containers, ref, { signal }) => containers.kill(ref, signal),
)
export const pause = each('pause', 'Freeze the processes of containers', {}, (containers, ref) => containers.pause(ref))
export const unpause = each('unpause', 'Let frozen containers run again', {}, (containers, ref) =>
  containers.unpause(ref),
)

export const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  topLevel: 'rm',
  summary: 'Delete containers with their files',
  usage: 'CONTAINER [CONTAINER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    force: flag.bool('Kill the container first if it runs', { short: 'f' }),
    link: flag.bool('Delete the link with this name, and keep the container', { short: 'l' }),
    volumes: flag.bool('Delete their anonymous volumes too, with the data', { short: 'v' }),
  },
  run: ({ context, args, flags }) =>
    forEachArgument(
      context,
      args,
      async (ref) => {
        await context.api.containers.remove(ref.replace(/^\//, ''), flags)
        return ref
      },
      { missing: flags.force ? 'reported' : undefined },
    ),
})

export const wait = verb({
  name: 'wait',
  topLevel: 'wait',
  summary: "Wait for containers to end, and show each one's exit code",
  usage: 'CONTAINER [CONTAINER...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) =>
    forEachArgument(context, args, async (ref) => {
      const { exit } = await context.api.containers.wait(ref)
      return String((await exit).StatusCode ?? 0)
    }),
})

export const rename = verb({
  name: 'rename',
  topLevel: 'rename',
  summary: 'Give a container another name',
  usage: 'CONTAINER NEW_NAME',
  minArgs: 2,
  flags: {},
  async run({ context, args: [ref = '', name = ''] }) {
    if (ref.trim() === '' || name.trim() === '') throw invalid('Error: Neither old nor new names may be empty')
    try {
      await context.api.containers.rename(ref, name)
    } catch (thrown) {
      context.stderr.write(`${errorText(thrown)}\n`)
      throw invalid(`Error: failed to rename container named ${ref}`, thrown)
    }
  },
})

export const prune = verb({
  name: 'prune',
  summary: 'Delete every container that is not running',
  flags: pruneFlags('until=24h'),
  async run({ context, flags }) {
    if (!flags.force && !(await confirmWarning(context, 'WARNING! This will remove all stopped containers.'))) return 0
    const { ContainersDeleted: ids, SpaceReclaimed: bytes } = await context.api.containers.prune(
      pruneFilters(context, flags.filter),
    )
    printPruned(context, 'Deleted Containers', ids, bytes)
    return 0
  },
})
