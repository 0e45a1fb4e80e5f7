import { matches, parseConstraints } from '#model/services/constraint.js'
import { splitImageOf } from '#model/data/databases.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { describeData, type TaskData } from '#model/data/task-data.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { stackLabel } from '#model/stacks/stack.js'
import { coversStack, type Rights } from '#model/access/user.js'
import { directoryRecordsOf } from '../data/rules/directory-homes.js'
import {
  guardedDataOf,
  isOfAnotherStack,
  isSameData,
  sharesVolumesLabel,
  writesAlone,
} from '../data/rules/rival-writers.js'
import { hasStarted } from '../data/rules/volume-homes.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { shownServiceName } from './access/shown-names.js'

/** The most services that one service waits for. */
const replacedMax = 20

/** The stack that a request deploys as a whole, with the names of the services in its file. */
export interface StackFile {
  stack: string
  services: ReadonlySet<string>
}

/** The part of its file that Docker's client has sent so far. */
export function fileOfDeployed({ labels }: ServiceSpec, deployed: readonly string[]): StackFile | undefined {
  const stack = labels[stackLabel]
  return stack === undefined || deployed.length === 0 ? undefined : { stack, services: new Set(deployed) }
}

/** The file has this service after all, so its other services have not replaced it. */
export function releaseSuccessors(tx: WriteTx, name: string, file: StackFile): void {
  for (const { replaces, ...service } of tx.servicesReplacing(name)) {
    if (service.spec.labels[stackLabel] !== file.stack || !file.services.has(service.spec.name)) continue
    const names = replaces?.names.filter((one) => one !== name) ?? []
    tx.update('service', { ...service, ...(names.length > 0 && { replaces: { names } }) })
  }
}

type Written = Pick<Service, 'id' | 'spec'>

/**
 * Finds the services whose place a service takes when it begins to write to their data. Services of one stack file share
 * their data on purpose. Without the file, or across stacks, only the same program at the same path shows a
 * rename. Outside stacks the user has named the volume by hand, and gets a warning. So does a deployer who may not
 * deploy the other service, whose new tasks would have to wait for this one.
 */
export function findReplacedServices(
  tx: WriteTx,
  service: Written,
  present: Service | undefined,
  {
    file,
    rights,
    nowMs,
    isRollback,
  }: { file: StackFile | undefined; rights: Rights; nowMs: number; isRollback: boolean },
): { names: string[]; warnings: string[] } {
  const { spec } = service
  // A client can put any name into its file, also that of another stack's service.
  const isInFile = (name: string): boolean => {
    const other = tx.byName('service', name)
    return file?.services.has(name) === true && (!other || other.spec.labels[stackLabel] === file.stack)
  }
  const names = (present?.replaces?.names ?? []).filter((name) => !isInFile(name))
  const warnings: string[] = []
  const known = present ? dataOfService(present) : []
  const added = dataOfService(service).filter((data) => !known.some((old) => isSameData(old, data)))
  if (added.length === 0 || !writesAlone(spec)) return { names, warnings }
  // The transaction may have removed a service whose tasks still run.
  for (const other of new Set([...tx.base.list('service'), ...tx.list('service')])) {
    const { name, labels } = other.spec
    if (name === spec.name || isInFile(name) || !writesAlone(other.spec)) continue
    for (const theirs of dataOfService(other)) {
      const data = added.find((one) => isSameData(one, theirs))
      if (!data || !mayMeet(tx, data, spec, other.spec)) continue
      const [isSameImage, isSamePath] = [repositoryOf(spec) === repositoryOf(other.spec), data.target === theirs.target]
      // Unrelated programs bind the same files of the host.
      if (data.kind === 'path' && !isSameImage && directoryRecordsOf(tx, data.source, name).length === 0) continue
      const isLeftOut = !tx.get('service', other.id) || (file !== undefined && labels[stackLabel] === file.stack)
      const isRenamed = coversStack(rights, labels[stackLabel]) && isRenamedTwin(spec, other.spec)
      if (isLeftOut && (isSameImage || isSamePath)) names.push(name)
      else if (!isSameImage || !isSamePath || !deepEqual(commandOf(spec), commandOf(other.spec))) continue
      else if (isRenamed && (isRollback || !isJustCreated(tx, other, nowMs))) names.push(name)
      else
        warnings.push(
          `${spec.name} and ${shownServiceName(tx, rights, other.spec)} run the same program on ${describeData(data)}, which damages most databases. ${isOfAnotherStack(other.spec, spec) ? `Give ${spec.name} data of its own` : 'Remove one of them'}, or set the label ${sharesVolumesLabel}=true if this is intended`,
        )
    }
  }
  return { names: [...new Set(names)].slice(-replacedMax), warnings: limited(warnings, 'services write there') }
}

/** Programs such as a web server and its worker often differ only in a variable. */
function isRenamedTwin(a: ServiceSpec, b: ServiceSpec): boolean {
  const isOfStack = [a, b].some(({ labels }) => labels[stackLabel] !== undefined)
  return isOfStack && deepEqual(a.task.container?.env.toSorted(), b.task.container?.env.toSorted())
}

/** Other clients create the services of one file within seconds, and usually before the first one runs. */
function isJustCreated(tx: ReadTx, { id, meta }: Service, nowMs: number): boolean {
  return nowMs - meta.createdAtMs < (tx.tasksByService(id).some(hasStarted) ? 2_000 : 10_000)
}

/** False if constraints give each service its own node, and so its own data under one name. */
export function mayMeet(tx: ReadTx, { kind }: TaskData, ...specs: ServiceSpec[]): boolean {
  const constraints = specs.flatMap(({ task }) => task.placement?.constraints ?? [])
  if (kind === 'remote' || constraints.length === 0) return true
  const both = parseConstraints(constraints)
  return tx.list('node').some((node) => matches(both, node))
}

const dataOfService = (service: Written): TaskData[] => guardedDataOf(volumeUserOf(service, 1))
const repositoryOf = (spec: ServiceSpec): string => splitImageOf(spec).name
const commandOf = ({ task: { container } }: ServiceSpec): unknown => [container?.command, container?.args]
