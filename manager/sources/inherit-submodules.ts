/**
 * Release 0.4.0 used a stack's token or deploy key for every submodule on the repository's server. Such a stack keeps
 * those of its deployed commit, which become its named submodules before any later commit is fetched.
 */
import { kindOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import { checkoutRequestOf, type DeployDeps } from './deploy-commit.js'
import { sourceOf } from '../stacks/rules/source.js'

export function needsInheritedSubmodules({ settings: { repository } }: StackSource): boolean {
  return !repository.hasNamedSubmodules && repository.password + repository.privateKey !== ''
}

/** A leader of 0.4.0 forgets the result, and the next newer leader finds it again. Throws temporary errors. */
export async function inheritSubmodules(deps: DeployDeps, source: StackSource, signal: AbortSignal): Promise<void> {
  const { id, settings, head, applied } = source
  const commit = head?.state === 'applied' ? head.commit : applied?.commit
  let submodules: string[] = []
  try {
    if (commit !== undefined)
      submodules = await deps.git.listSubmodules(checkoutRequestOf(deps, source, commit), signal)
  } catch (thrown) {
    // The commit is gone, as after a forced push. A later one that lacks a submodule says how to name it.
    if (kindOf(thrown) !== 'invalid' || signal.aborted) throw thrown
  }
  await deps.store.update((tx) => {
    const current = sourceOf(tx, id)
    if (!current || !deepEqual(current.settings, settings)) return
    const repository = { ...settings.repository, submodules, hasNamedSubmodules: true }
    tx.update('stackSource', { ...current, settings: { ...settings, repository } })
  })
}
