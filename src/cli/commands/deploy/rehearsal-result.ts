import { listSome } from '#base/list-some.js'
import { describeRevisionMessage } from '#model/engine-api/failures.js'
import { siteName, type Site } from '#model/monitoring/site.js'
import type { StackVerdictJson } from '#model/stacks/proof.js'
import { ExitError } from '../../errors.js'

/**
 * The lines that say what a rehearsal has proved. `before` are the answers of the present version in the fork. A site that
 * fails alike with both versions may only lack the outside, so it is excused. Throws for any other failure.
 */
export function concludeRehearsal(verdict: StackVerdictJson, before: readonly Site[]): string[] {
  const { Outcome, Proof, Failure, Sites = [] } = verdict
  if (Outcome === 'completed' && Proof)
    return ['The rehearsal has worked.', `In the fork, the new version ${Proof.Text}. No data was checked.`]
  const failing = Sites.filter(({ State }) => State === 'fails')
  const isAsBefore = ({ Service, Address, Detail }: Site): boolean =>
    before.some(
      (one) => one.State === 'fails' && one.Service === Service && one.Address === Address && one.Detail === Detail,
    )
  if (Failure?.Kind !== 'site-fails') throw new ExitError(1, describeRevisionMessage(verdict))
  const worse = failing.find((site) => !isAsBefore(site))
  if (worse) throw new ExitError(1, `The new version does not answer at ${siteName(worse)} (${worse.Detail}).`)
  return [
    `The rehearsal has not tested ${listSome(failing.map(siteName))}.`,
    `In the fork, the new version started, but ${describeRevisionMessage(verdict)} No data was checked.`,
    'The present version fails there in the same way, perhaps because the fork is sealed off.',
  ]
}
