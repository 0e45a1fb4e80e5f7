import { flag } from '#base/flags.js'
import { hasPinnedImage, prepareRestart } from '#client/service-images.js'
import { changesOf, submitUpdate } from '#client/service-updates.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { verb } from '../../command.js'
import { planFlags } from '../../plan-flags.js'
import { warnAndFollow } from '../../progress/converge.js'
import { waitFlags } from '../../progress/wait-flags.js'
import { reviewOnRequest } from '../../stack/review.js'

export const restart = verb({
  name: 'restart',
  summary: 'Replace the tasks of a service in a rolling update, and keep its image',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    detach: flag.bool('Exit immediately instead of waiting for the service to converge', { short: 'd' }),
    ...planFlags,
    quiet: flag.bool('Suppress progress output', { short: 'q' }),
    ...waitFlags,
  },
  async run({ context, args: [ref = ''], flags }) {
    const { api } = context
    const service = await api.services.inspect(ref)
    const prepared = await prepareRestart(api, service)
    const code = await reviewOnRequest(context, changesOf(prepared), flags)
    if (code !== undefined) return code
    const { warnings, rollout } = await submitUpdate(api, prepared)
    context.stdout.write(`${ref}\n`)
    await warnAndFollow(context, { ref, rollout }, [...warnings, ...warnOfLooseImage(service)], flags)
    return 0
  },
})

/** A restart cannot keep an image that is only a tag. */
function warnOfLooseImage(service: SwarmService): string[] {
  const image = service.Spec?.TaskTemplate?.ContainerSpec?.Image ?? ''
  if (image.includes('sha256:') || hasPinnedImage(service)) return []
  return [`image ${image} is not pinned, so each new task runs the image that its node has or pulls under that name`]
}
