import { isDeepStrictEqual } from 'node:util'
import { flag } from '#base/flags.js'
import type { EngineApi } from '#client/engine.js'
import { prepareRestart } from '#client/service-images.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSpec } from '#model/engine-api/swarm.js'
import { verb } from '../../command.js'
import { planFlags } from '../../plan-flags.js'
import { warnAndFollow } from '../../progress/converge.js'
import { waitFlags } from '../../progress/wait-flags.js'
import { editService } from '../../stack/edit.js'

export const restart = verb({
  name: 'restart',
  summary: 'Replace the tasks of a service in a rolling update, and keep its image',
  usage: 'SERVICE',
  minArgs: 1,
  flags: {
    detach: flag.bool('Return at once, while the tasks change in the background', { short: 'd' }),
    ...planFlags,
    quiet: flag.bool('Show no progress', { short: 'q' }),
    ...waitFlags,
  },
  async run({ context, args: [ref = ''], flags }) {
    const { api } = context
    const service = await api.services.inspect(ref)
    const prepared = prepareRestart(service)
    const ofImage = await warnOfUnfinishedUpdate(api, service)
    const submitted = await editService(context, prepared, flags)
    if (typeof submitted === 'number') return submitted
    const { warnings, rollout } = submitted
    context.stdout.write(`${ref}\n`)
    await warnAndFollow(context, { ref, rollout }, [...warnings, ...ofImage], flags)
    return 0
  },
})

/** The tasks that a paused update has not reached get the service's image too. */
async function warnOfUnfinishedUpdate(
  api: EngineApi,
  { ID: id = '', Spec: spec, UpdateStatus: status }: SwarmService,
): Promise<string[]> {
  if (!status?.State?.endsWith('paused')) return []
  const imageOf = (task: TaskSpec | undefined) => [task?.ContainerSpec?.Image, task?.ContainerSpec?.Skep?.FixedImage]
  const tasks = await api.tasks.list({ service: [id], 'desired-state': ['running'] })
  if (tasks.every(({ Spec: task }) => isDeepStrictEqual(imageOf(task), imageOf(spec?.TaskTemplate)))) return []
  const [name = '', image = ''] = [spec?.Name, spec?.TaskTemplate?.ContainerSpec?.Image?.split('@')[0]]
  return [
    `the restart resumes the paused update of ${name} to image ${image}. To go back instead, use "skep service rollback ${name}"`,
  ]
}
