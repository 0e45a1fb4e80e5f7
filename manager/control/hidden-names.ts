import { StatusError } from '#base/errors.js'
import type { Actor } from '#model/actor.js'
import type { Control } from '#model/control.js'
import { coversStack } from '#model/user.js'
import { ownerOf } from '../specs/access/owners.js'
import type { Store } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'

type Hide = (text: string) => string

const hidden = '[hidden]'

/** Ids, names in stacks, and whatever follows the word for its kind. A service may be named after any ordinary word. */
const namePattern = /(?<=\b(?:services?:?|network) '?)[\w-]+|(?<![\w-])(?:[a-z0-9]{25}\b|[a-zA-Z0-9-]+_[\w-]+)/g

/**
 * Takes the services and networks of other stacks out of the errors and warnings that a deployer gets, as in "port 80 is
 * already in use by service blog_web".
 */
export function withHiddenNames(control: Control, store: Store): Control {
  async function answer<T>(
    actor: Actor | undefined,
    work: Promise<T>,
    clean?: (result: T, hide: Hide) => T,
  ): Promise<T> {
    if (actor?.kind !== 'user') return work
    const hide: Hide = (text) => {
      const view = store.view()
      const rights = rightsOf(view, actor)
      return text.replace(namePattern, (word) => {
        const found = view.get('service', word) ?? view.byName('service', word) ?? view.byName('network', word)
        return found && !coversStack(rights, ownerOf(view, found)) ? hidden : word
      })
    }
    const result = await work.catch((thrown: unknown) => {
      // A refusal names what the deployer has asked for, and other kinds decide whether a call is repeated.
      if (!(thrown instanceof StatusError) || !['invalid', 'conflict'].includes(thrown.kind)) throw thrown
      throw new StatusError(thrown.kind, hide(thrown.message))
    })
    return clean ? clean(result, hide) : result
  }
  return {
    ...control,
    createService: (spec, actor, ...rest) => answer(actor, control.createService(spec, actor, ...rest), cleanWarnings),
    updateService: (id, version, spec, rollback, actor, ...rest) =>
      answer(actor, control.updateService(id, version, spec, rollback, actor, ...rest), cleanWarnings),
    createOneOff: (request, actor) => answer(actor, control.createOneOff(request, actor), cleanWarnings),
    plan: (changes, actor) =>
      answer(actor, control.plan(changes, actor), (plan, hide) => {
        const shown = plan.changes
          .filter(({ kind, name }) => kind !== 'service' || !hide(`service ${name}`).includes(hidden))
          .map((change) => ({ ...change, problem: hide(change.problem), waitsFor: hide(change.waitsFor) }))
        return cleanChanges({ ...plan, changes: shown }, hide)
      }),
    apply: (changes, planId, actor) => answer(actor, control.apply(changes, planId, actor), cleanChanges),
    createNetwork: (spec, actor) => answer(actor, control.createNetwork(spec, actor)),
    removeNetwork: (ref, actor) => answer(actor, control.removeNetwork(ref, actor)),
    updateSecret: (id, version, spec, content, actor) =>
      answer(actor, control.updateSecret(id, version, spec, content, actor)),
    removeSecret: (ref, actor) => answer(actor, control.removeSecret(ref, actor)),
    removeConfig: (ref, actor) => answer(actor, control.removeConfig(ref, actor)),
  }
}

function cleanWarnings<T extends { warnings?: string[] }>(result: T, hide: Hide): T {
  return result.warnings ? { ...result, warnings: result.warnings.map(hide) } : result
}

function cleanChanges<T extends { changes: { warnings: string[] }[]; errors: string[] }>(result: T, hide: Hide): T {
  return { ...result, changes: result.changes.map((one) => cleanWarnings(one, hide)), errors: result.errors.map(hide) }
}
