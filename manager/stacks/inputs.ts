/* A stack remembers the inputs of each revision, so that a rollback brings them back with the services. */
import { deepEqual } from '#model/schema/equality.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import {
  inputsBytesMax,
  measureInputs,
  withoutValues,
  type InputsEntry,
  type StackInputs,
} from '#model/stacks/stack-inputs.js'
import type { WriteTx } from '../store/store.js'
import { hasDefaults } from './rules/defaults.js'
import { findInputsEntry, inputsOf } from './rules/inputs.js'

/** Each verdict writes the stack's whole record again. */
const historyBytesMax = 4 * inputsBytesMax

/** Call it once the request has its revision. A request that is no whole file, as for a new digest, changes no inputs. */
export function recordInputs(tx: WriteTx, name: string, request: ChangeRequest, isRestore = false): void {
  const { inputs, file, rollbackTo, keptServices = [] } = request
  const before = inputsOf(tx.base, name)
  const target = rollbackTo === undefined ? undefined : inputsOf(tx.base, name, rollbackTo)
  if (target) {
    const isMixed = keptServices.length > 0 && !deepEqual(target.values, before?.values)
    writeInputs(tx, name, isMixed ? withoutValues(target) : target)
  } else if (inputs) writeInputs(tx, name, isRestore ? inputs : withEarlierChoices(inputs, before))
  else if (file || isRestore || rollbackTo !== undefined) forgetValues(tx, name)
}

/** For a deployment that does not tell its inputs. The names remain the best defaults, but other values may run now. */
export function forgetValues(tx: WriteTx, name: string): void {
  const before = inputsOf(tx.base, name)
  if (before) writeInputs(tx, name, withoutValues(before))
}

/** A clone without the override file has not answered the question about it, and a followed commit chooses no env file. */
function withEarlierChoices(inputs: StackInputs, before: StackInputs | undefined): StackInputs {
  if (!before) return inputs
  return {
    ...(before.override?.isUsed === false && { override: before.override }),
    ...inputs,
    ...(!inputs.values && inputs.envFiles.length === 0 && { envFiles: before.envFiles }),
  }
}

function writeInputs(tx: WriteTx, name: string, inputs: StackInputs): void {
  const stack = tx.get('stack', name)
  // A deployment that changes no service makes no revision, so its inputs describe the one that runs.
  const revision = stack?.revisions.findLast(({ outcome }) => outcome !== 'rolled_back')?.number
  if (!stack || revision === undefined || !hasDefaults(tx, name)) return
  const earlier = stack.revisions.filter(({ number }) => number < revision)
  const entries = [...new Set(earlier.flatMap(({ number }) => findInputsEntry(stack, number) ?? []))]
  if (!deepEqual(entries.at(-1)?.inputs, inputs)) entries.push({ revision, inputs })
  const kept = { entries: keepNewest(entries) }
  if (!deepEqual(stack.inputs, kept)) tx.update('stack', { ...stack, inputs: kept })
}

function keepNewest(entries: readonly InputsEntry[]): InputsEntry[] {
  let bytes = 0
  const last = entries.findLastIndex(({ inputs }) => (bytes += measureInputs(inputs)) > historyBytesMax)
  return entries.slice(last + 1)
}
