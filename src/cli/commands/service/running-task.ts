import { conflict } from '#base/errors.js'
import type { Context } from '../../context.js'

/** What the daemon takes in place of a container for `SERVICE[.SLOT]`. Without a slot, the first task that runs. */
export async function pickTask({ api }: Context, ref: string): Promise<string> {
  const [service = '', ...slot] = ref.split('.')
  const { ID: id = service, Spec: spec } = await api.services.inspect(service)
  const name = spec?.Name ?? service
  if (slot.length > 0) return [name, ...slot].join('.')
  const wanted = await api.tasks.list({ service: [id] })
  const [task] = wanted
    .filter(
      ({ Status, DesiredState }) =>
        Status?.State === 'running' && DesiredState !== 'shutdown' && DesiredState !== 'remove',
    )
    .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0))
  if (!task) throw conflict(`service ${name} has no running task: see "skep service ps ${name}"`)
  // The API counts the slots of a job from 0, unlike the names of its tasks.
  if (task.JobIteration && task.ID) return task.ID
  return `${name}.${task.Slot || task.NodeID}.${task.ID}`
}
