import { invalid, notFound, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { grantFlags, isLimit, parseGrant, type GrantChange, type StackGrants } from '#model/access/grant.js'
import { isStackName, stackLabel } from '#model/stacks/stack.js'
import { isRecordFor } from '../specs/access/owners.js'
import { relaxLifetimes, restartLifetime } from '../stacks/lifetime.js'
import { updateStackRow } from '../stacks/rules/stack-row.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'

/** All of them fit into one message between managers. */
const grantsMax = 5_000
const patternLengthMax = 128

/** The grants of the stacks that the actor may see. Maintenance pages and seals would not fit into the message. */
export function listGrants(tx: ReadTx, actor: Actor | undefined): StackGrants[] {
  const { stacks } = rightsOf(tx, actor)
  return tx
    .list('stackGrants')
    .filter((record) => stacks.length === 0 || isRecordFor(record, stacks))
    .map(({ page: _, seal: _seal, ...record }) => record)
}

/** Services keep what is taken back, but deployers can no longer change or enter them. */
export function changeGrants(tx: WriteTx, change: GrantChange, actor: Actor | undefined, nowMs: number): void {
  const { stack, added, removed } = change
  if (rightsOf(tx, actor).role !== 'admin') throw new StatusError('forbidden', 'only admins may change grants')
  if (stack.length > patternLengthMax || !isStackName(stack.replaceAll('*', 'x')))
    throw invalid(
      `invalid stack ${JSON.stringify(stack.slice(0, patternLengthMax))}: give its name, or a pattern such as pr-*`,
    )
  const old = tx.get('stackGrants', stack)
  const byFlag = new Map(old?.grants.map((grant) => [grantFlags([grant]), grant]))
  for (const flag of new Set(removed.map((grant) => grantFlags([parseGrant(grant)]))))
    if (!byFlag.delete(flag))
      throw notFound(`${stack} has no grant ${flag}: write both as "skep stack grants" lists them`)
  for (const grant of added.map(parseGrant)) {
    if (isLimit(grant)) for (const [flag, { kind }] of byFlag) if (kind === grant.kind) byFlag.delete(flag)
    byFlag.set(grantFlags([grant]), grant)
  }
  const grants = [...byFlag.values()]
  const others = tx.list('stackGrants').flatMap((record) => (record.id === stack ? [] : record.grants))
  if (others.length + grants.length > grantsMax)
    throw invalid(`a swarm can have ${grantsMax} grants: revoke some, or use patterns`)
  const isProtected = decideProtection(tx, change, old?.isProtected ?? false)
  updateStackRow(tx, stack, { grants, isProtected })
  if (old?.isProtected && !isProtected) restartLifetime(tx, stack, nowMs)
  relaxLifetimes(tx)
}

/** An unknown name is refused, so that a typing mistake does not pass for a protection. */
function decideProtection(tx: ReadTx, { stack, isProtected }: GrantChange, wasProtected: boolean): boolean {
  if (isProtected === undefined || wasProtected) return isProtected ?? wasProtected
  if (!tx.list('service').some(({ spec }) => spec.labels[stackLabel] === stack))
    throw notFound(`stack ${stack} not found: "skep stack ls" shows the stacks`)
  return isProtected
}
