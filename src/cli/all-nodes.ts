import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { Semaphore } from '#base/semaphore.js'
import type { EngineApi } from '#client/engine.js'
import type { Context } from './context.js'
import { errorText } from './errors.js'
import { printListing, type Listing } from './formatter.js'
import { naturalOrder } from './table.js'
import { escapeControls } from './terminal-text.js'

export const allNodesFlag = { 'all-nodes': flag.bool('Include every node of the swarm (needs a manager)') } as const

export interface SwarmMember {
  id: string
  /** What `--node` takes: its name, or its id if another node has the same name. */
  name: string
  api: EngineApi
  /** Whether it is the manager that the client is connected to. */
  isOwn: boolean
  /** False for a node that has just joined, and has not reported its hostname yet. */
  hasReported: boolean
  /** The version of skep that it runs, once it has reported. */
  version: string | undefined
}

export interface NodeAnswer<T> {
  /** Undefined without `--all-nodes`. */
  node: string | undefined
  value: T
}

/** The nodes of the swarm, sorted by name. Throws if the daemon is no manager. */
export async function listMembers({ api, globals }: Context, ownId?: string): Promise<SwarmMember[]> {
  if (globals.node !== undefined) throw invalid('conflicting options: use either --node or --all-nodes')
  const [nodes, own] = await Promise.all([
    api.nodes.list(),
    ownId ?? api.system.info().then(({ Swarm: swarm }) => swarm?.NodeID),
  ])
  const named = nodes.map(({ ID: id = '', Spec, Description }) => ({
    id,
    name: Spec?.Name || Description?.Hostname || id,
    hasReported: Boolean(Description?.Hostname),
    version: Description?.Engine?.EngineVersion,
  }))
  const counts = new Map<string, number>()
  for (const { name } of named) counts.set(name, (counts.get(name) ?? 0) + 1)
  return named
    .map(({ id, name, hasReported, version }) => ({
      id,
      hasReported,
      version,
      name: counts.get(name) === 1 ? name : id,
      api: id === own ? api : api.onNode(id),
      isOwn: id === own,
    }))
    .sort((a, b) => naturalOrder(a.name, b.name))
}

/** Limits the nodes that are asked at once. One SSH login carries no more requests at a time. */
export function limitRequests({ host }: Context): Semaphore {
  return new Semaphore(host.startsWith('ssh://') ? 8 : 64)
}

/** The text of an error, with the name of the node unless the daemon has named it. */
export function nodeErrorText(name: string, thrown: unknown): string {
  const text = errorText(thrown)
  return text.includes(`node ${name}`) ? text : `node ${escapeControls(name)}: ${text}`
}

/** Asks each node, and continues after a failure. Returns the answers and the errors in the order of the nodes. */
export async function askMembers<T>(
  context: Context,
  members: readonly SwarmMember[],
  ask: (member: SwarmMember) => Promise<T>,
): Promise<{ answers: NodeAnswer<T>[]; errors: string[] }> {
  const limit = limitRequests(context)
  const outcomes = await Promise.allSettled(members.map((member) => limit.run(() => ask(member), context.signal)))
  const answers: NodeAnswer<T>[] = []
  const failures: { node: string; reason: unknown }[] = []
  for (const [at, outcome] of outcomes.entries()) {
    const node = members[at]?.name ?? ''
    if (outcome.status === 'fulfilled') answers.push({ node, value: outcome.value })
    else failures.push({ node, reason: outcome.reason })
  }
  // An error that all nodes share, such as a wrong filter, is about the request.
  if (answers.length === 0 && new Set(failures.map(({ reason }) => errorText(reason))).size === 1)
    throw failures[0]?.reason
  return { answers, errors: failures.map(({ node, reason }) => nodeErrorText(node, reason)) }
}

/** Prints the errors of nodes, and returns the exit code. */
export function printErrors({ stderr }: Context, errors: readonly string[]): number {
  for (const error of errors) stderr.write(`${error}\n`)
  return errors.length > 0 ? 1 : 0
}

/** Asks the daemon, or with `--all-nodes` every node, and prints the answers. The exit code is 1 if one is missing. */
export async function showAnswers<T>(
  context: Context,
  flags: { 'all-nodes': boolean },
  ask: (api: EngineApi) => Promise<T>,
  print: (answers: NodeAnswer<T>[]) => void,
): Promise<number> {
  const { answers, errors } = flags['all-nodes']
    ? await askMembers(context, await listMembers(context), ({ api }) => ask(api))
    : { answers: [{ node: undefined, value: await ask(context.api) }], errors: [] }
  if (answers.length > 0) print(answers)
  return printErrors(context, errors)
}

/** Prints the rows of all answers as one listing. Rows of named nodes begin with the column NODE. */
export function printNodeListing<T, Row>(
  context: Context,
  answers: readonly NodeAnswer<T>[],
  rowsOf: (value: T) => readonly Row[],
  listing: Listing<Row>,
  options: Parameters<typeof printListing>[3],
): void {
  const rows = answers.flatMap(({ node, value }) => rowsOf(value).map((row) => ({ ...row, node })))
  const withNode: Listing<(typeof rows)[number]> = {
    ...listing,
    columns: { ...listing.columns, Node: { header: 'NODE', value: ({ node = '' }) => node } },
    table: ['Node', ...listing.table],
  }
  printListing(context, rows, answers[0]?.node === undefined ? listing : withNode, options)
}

/** The line above the output of one node. */
export function nodeHeading(name: string): string {
  return `Node ${escapeControls(name)}:\n`
}
