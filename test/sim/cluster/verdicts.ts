import type { StoreEvent } from '#manager/store/store.js'
import { hasCompleted } from '#model/stacks/stack-record.js'

interface Judged {
  name: string
  outcome: string
}

/**
 * A revision of a stack and a change of a service keep their verdict, and have one by the time that the next one comes. A
 * revision that has worked has the judge's proof.
 */
export class HasOneVerdict {
  constructor(private readonly violation: (what: string) => void) {}

  observe(event: StoreEvent): void {
    if (event.table === 'stack' && event.action === 'update') {
      const [before = [], after = []] = [event.old, event.object].map(({ id, revisions }) =>
        revisions.map(({ number, outcome }) => ({ name: `revision ${number} of ${id}`, outcome })),
      )
      this.compare(before, after)
      const unproven = event.object.revisions.find((one) => hasCompleted(one) && !one.proof)
      if (unproven) this.violation(`revision ${unproven.number} of ${event.object.id} has worked without a proof`)
    } else if (event.table === 'service' && event.action === 'update') {
      const [before = [], after = []] = [event.old, event.object].map(({ spec, rollouts }) =>
        rollouts?.recent.map(({ id, outcome }) => ({ name: `change ${id} of ${spec.name}`, outcome })),
      )
      this.compare(before, after)
    }
  }

  private compare(before: readonly Judged[], after: readonly Judged[]): void {
    for (const { name, outcome } of after) {
      const old = before.find((one) => one.name === name)?.outcome ?? 'running'
      if (old !== 'running' && old !== outcome) this.violation(`${name} was ${old}, and is ${outcome} now`)
      if (outcome === 'running' && name !== after.at(-1)?.name)
        this.violation(`${name} has a successor, but no verdict`)
    }
  }
}
