import type { Annotations } from '#model/object.js'
import { stackLabel } from '#model/stacks/stack.js'
import { entriesOf } from './stack-entries.js'
import type { ReadTx, Tables, WriteTx } from '../../store/store.js'

/*
 * A stack's label says who may use and change a secret, config or network. Whether the stack's file made it is a second
 * fact, and only such objects go with `stack rm` and `--prune`: nobody can read a secret back that was created by hand.
 */

export const fileObjectKinds = ['secret', 'config', 'network'] as const
export type FileObjectKind = (typeof fileObjectKinds)[number]
type FileObject = Tables[FileObjectKind]

/** Docker's client sends a stack's first service within this time after its networks. */
const dockerDeploymentMaxMs = 10_000

export function isFromStackFile(tx: ReadTx, kind: FileObjectKind, object: FileObject): boolean {
  const stack = object.spec.labels[stackLabel]
  return stack !== undefined && (object.isFromFile ?? isProvedByHistory(tx, stack, kind, object))
}

/** The field for a new object. Outside of stacks there is nothing to record. */
export function originOf({ labels }: Annotations, isFromFile: boolean | undefined): { isFromFile?: boolean } {
  return isFromFile !== undefined && stackLabel in labels ? { isFromFile } : {}
}

/** As `originOf`, for an object that exists. */
export function recordOrigin(tx: WriteTx, kind: FileObjectKind, id: string, isFromFile: boolean | undefined): void {
  const object = tx.get(kind, id)
  if (!object || isFromFile === undefined || object.isFromFile === isFromFile) return
  if (stackLabel in object.spec.labels) tx.update(kind, { ...object, isFromFile })
}

/** For an object whose origin is not recorded, until a deployment names it. It takes several tables to tell. In doubt, it stays. */
function isProvedByHistory(tx: ReadTx, stack: string, kind: FileObjectKind, { id, spec, meta }: FileObject): boolean {
  if (kind === 'network' && spec.name === `${stack}_default`) return true
  const record = tx.get('stack', stack)
  // Only deployers need the label on other objects, and no deployer has written a stack that has no history.
  // A service without a version is being written, perhaps by the deployment that begins the history.
  if (!record)
    return tx
      .list('service')
      .filter((service) => service.spec.labels[stackLabel] === stack && service.meta.version > 0)
      .some((service) => service.meta.createdAtMs >= meta.createdAtMs)
  const entry = entriesOf(tx, stack, kind, spec.name).find(({ objectId }) => objectId === id)
  if (!entry) return false
  const revision = record.revisions.find(({ number }) => number === entry.revision)
  if (revision?.cause === 'found') return meta.createdAtMs <= revision.timeMs
  // All that a transaction creates has the same time. `secret update` also creates an object together with its entry.
  const isWithEntry = entry.meta.createdAtMs === meta.createdAtMs
  if (revision && revision.cause !== 'requests') return isWithEntry
  if (kind === 'network' && isWithEntry) return true
  // What is left is a revision that was dropped, or Docker's client, which creates the networks first.
  const sinceMs = tx.byName('network', `${stack}_default`)?.meta.createdAtMs ?? Infinity
  return (
    sinceMs <= meta.createdAtMs &&
    entry.action === 'create' &&
    entry.meta.createdAtMs - sinceMs <= dockerDeploymentMaxMs
  )
}
