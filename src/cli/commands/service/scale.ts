import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseReplicas, prepareScaling, submitUpdate } from '#client/service-updates.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText } from '../../errors.js'
import { printServiceHints } from '../../service-hints.js'
import { followChanges } from '../../progress/converge.js'
import type { FollowedChange } from '../../progress/follower.js'
import { waitFlags } from '../../progress/wait-flags.js'

export const scale = verb({
  name: 'scale',
  summary: 'Set how many replicas services run',
  usage: 'SERVICE=REPLICAS [SERVICE=REPLICAS...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {
    detach: flag.bool('Return at once, while the tasks change in the background', { short: 'd' }),
    ...waitFlags,
  },
  async run({ context, args, flags }) {
    const wanted = args.map(scaleArgument)
    const scaled: FollowedChange[] = []
    let failed = 0
    let errors = ''
    for (const { ref, replicas } of wanted) {
      try {
        const rollout = await setReplicas(context, ref, replicas)
        context.stdout.write(`${ref} scaled to ${replicas}\n`)
        scaled.push({ ref, rollout })
      } catch (thrown) {
        failed++
        const line = `${ref}: ${errorText(thrown)}\n`
        context.stderr.write(line)
        errors += line
      }
    }
    await printServiceHints(context, errors)
    if (!flags.detach) await followChanges(context, scaled, { timeout: flags.timeout, awaitsCanary: false })
    return failed > 0 ? 1 : 0
  },
})

/** `web=5`. */
function scaleArgument(text: string): { ref: string; replicas: number } {
  const at = text.indexOf('=')
  if (at <= 0 || at === text.length - 1) {
    throw invalid(
      `invalid scale specifier '${text}'.\nSee 'skep service scale --help'.\n\nUsage:  skep service scale SERVICE=REPLICAS [SERVICE=REPLICAS...]\n\nSet how many replicas services run`,
    )
  }
  return { ref: text.slice(0, at), replicas: parseReplicas(text.slice(at + 1)) }
}

/** Returns the id of the change. */
async function setReplicas(context: Context, ref: string, replicas: number): Promise<number | undefined> {
  const service = await context.api.services.inspect(ref)
  const { warnings, rollout } = await submitUpdate(context.api, prepareScaling(service, replicas))
  for (const warning of warnings) context.stderr.write(`${warning}\n`)
  return rollout
}
