import { closest } from '#base/suggest.js'
import type { EngineApi } from '#client/engine.js'
import type { ChangePlanJson } from '#model/stacks/change-plan.js'
import { listConcerns } from '#model/stacks/checkout.js'

/**
 * The sentence about the data that a plan puts at stake, by the rule for followed commits. A volume that no node has ever
 * had is no concern here, because a person reads the plan.
 */
export function listDataConcerns(plan: ChangePlanJson): string[] {
  const concerns = listConcerns(plan, true)
  if (concerns.length === 0) return []
  const removesService = plan.Changes.some((one) => one.RisksData && one.Kind === 'service' && one.Action === 'remove')
  const kept = removesService ? ' Named and default volumes are kept.' : ''
  return [`This deployment ${concerns.join(', and ')}.${kept}`]
}

/** A typo in a fork's name would start the original's file without a seal, and migrate any data that the file names. */
export async function listNameConcerns(api: EngineApi, newStack: string): Promise<string[]> {
  const forks = (await api.stacks.list()).flatMap(({ Name: name, Copy: copy }) => (copy?.IsFork ? name : []))
  const meant = closest(newStack, forks)
  if (meant === undefined) return []
  return [
    `There is no stack ${newStack}. Did you mean the fork ${meant}? A new stack has no seal, so it can send mail, and write to the directories, volumes and databases that the file names.`,
  ]
}
