import { anySignal } from '#base/abort.js'
import { withTimeout } from '#base/clock.js'
import { invalid, kindOf, StatusError, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { AuditEntry, AuditQuery } from '#model/access/audit-json.js'
import type { IdentityJson } from '#model/access/issuer-json.js'
import { limitRequests, listMembers, nodeErrorText, type SwarmMember } from '../../all-nodes.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { errorText } from '../../errors.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { parseTime } from '../../options/time.js'
import { escapeControls } from '../../terminal-text.js'

type Row = AuditEntry & { Node: string }
type Member = Pick<SwarmMember, 'name' | 'api'>

interface Report {
  rows: Row[]
  missing: string[]
  notes: string[]
}

const silenceMaxMs = 30_000
/** More than a node keeps. */
const linesMax = 400_000

export const audit = verb({
  name: 'audit',
  summary: 'Show the audit log of changes and denied requests',
  details:
    'On a manager, merges the audit logs of all nodes, oldest entry first. Exits with 1 and a warning if entries are missing.',
  flags: {
    format: flag.string(listFormatHelp),
    since: flag.string('Begin at this time ("2026-05-01T08:00:00Z"), or this long ago ("30m")'),
    stack: flag.string('Show only this stack, or those that match a pattern such as "pr-*"'),
    user: flag.string('Show only this user, or "socket", "unknown" or "tls:NAME"'),
  },
  async run({ context, flags }) {
    for (const name of ['user', 'stack'] as const) if (flags[name] === '') throw invalid(`--${name} needs a name`)
    const sinceMs = parseTime('since', flags.since, context.clock.nowMs())
    const query = { sinceMs, user: flags.user, stack: flags.stack }
    const report: Report = { rows: [], missing: [], notes: [] }
    const { Name: name = '', Swarm: swarm = {}, SystemTime: now = '' } = await context.api.system.info()
    // This daemon comes first, so that a user without the right gets one plain error.
    const isInSwarm = context.globals.node === undefined && (swarm.LocalNodeState ?? 'inactive') !== 'inactive'
    await readMember(context, { name, api: context.api }, query, report).catch((thrown: unknown) => {
      if (!isInSwarm || kindOf(thrown) === 'forbidden') throw thrown
      report.missing.push(nodeErrorText(name, thrown))
    })
    if (isInSwarm) {
      try {
        await readOtherNodes(context, swarm.NodeID, query, report)
        await noteRemovedNodes(context, sinceMs ?? 0, now, report)
        await noteFailedNodes(context, sinceMs ?? 0, now, report)
      } catch (thrown) {
        report.missing.push(`cannot reach the other nodes: ${errorText(thrown)}`)
      }
    }
    context.signal.throwIfAborted()
    report.rows.sort((a, b) => Number(a.Time > b.Time) - Number(a.Time < b.Time))
    printListing(context, report.rows, listing, flags)
    for (const note of new Set(report.notes)) context.stderr.write(`${escapeControls(note)}\n`)
    for (const text of new Set(report.missing.sort()))
      context.stderr.write(`WARNING: entries are missing: ${escapeControls(text)}\n`)
    return report.missing.length > 0 ? 1 : 0
  },
})

async function readOtherNodes(
  context: Context,
  ownId: string | undefined,
  query: AuditQuery,
  report: Report,
): Promise<void> {
  const limit = limitRequests(context)
  const others = (await listMembers(context, ownId)).filter(({ isOwn }) => !isOwn)
  await Promise.all(
    others.map((member) =>
      limit
        .run(() => readMember(context, member, query, report), context.signal)
        .catch((thrown: unknown) => report.missing.push(nodeErrorText(member.name, thrown))),
    ),
  )
}

async function readMember(context: Context, { name, api }: Member, query: AuditQuery, report: Report): Promise<void> {
  const ended = new AbortController()
  const inTime = <T>(work: Promise<T>): Promise<T> =>
    withTimeout(context.clock, silenceMaxMs, work, () => unavailable(`no answer within ${silenceMaxMs / 1000} s`))
  using signal = anySignal(context.signal, ended.signal)
  try {
    const answer = await inTime(api.system.audit(query, signal))
    const lines = answer[Symbol.asyncIterator]()
    for (let count = 0; count < linesMax; count++) {
      const next = await inTime(lines.next())
      if (next.done) return
      const line = next.value
      if ('Entry' in line) report.rows.push({ ...line.Entry, Node: name })
      else if ('Missing' in line) report.missing.push(`node ${name}: ${line.Missing}`)
      else if ('Rotated' in line) report.notes.push(`node ${name}: ${line.Rotated}`)
    }
    throw new StatusError('exhausted', `it has sent more than ${linesMax} lines: ask for fewer with --since`)
  } catch (thrown) {
    ended.abort()
    throw thrown
  }
}

/** A node takes its log with it when it is removed. */
async function noteRemovedNodes({ api, signal }: Context, sinceMs: number, now: string, report: Report): Promise<void> {
  const events = await api.system.events({ until: now, filters: { type: ['node'], event: ['remove'] } }, signal)
  for await (const { Actor: node, timeNano = 0 } of events) {
    if (timeNano / 1e6 < sinceMs) continue
    const [name, time] = [node?.Attributes?.['name'] || node?.ID, new Date(timeNano / 1e6).toISOString()]
    report.missing.push(`node ${name} was removed at ${time}: "skep audit" on that host shows its part`)
  }
}

/** A read-only disk cannot even take the mark of a gap, so after a restart only the swarm's events know of it. */
async function noteFailedNodes({ api, signal }: Context, sinceMs: number, now: string, report: Report): Promise<void> {
  const filters = { event: ['problem'], label: ['code=audit-failed', 'state=ended'] }
  for await (const { Actor: node, timeNano = 0 } of await api.system.events({ until: now, filters }, signal)) {
    if (timeNano / 1e6 < sinceMs) continue
    const { name, since } = node?.Attributes ?? {}
    report.missing.push(
      `node ${name} could not write its audit log from about ${since} to ${new Date(timeNano / 1e6).toISOString()}`,
    )
  }
}

const column = (header: string, field: Exclude<keyof Row, 'SignIn'>): Listing<Row>['columns'][string] => ({
  header,
  value: (row) => String(row[field] ?? ''),
})

const signInColumn = (field: keyof IdentityJson): Listing<Row>['columns'][string] => ({
  header: field.toUpperCase(),
  value: ({ SignIn }) => SignIn?.[field] ?? '',
})

function describeDetails({ Details, SignIn }: Row): string {
  const { Subject, Repository, Commit, Run } = SignIn ?? {}
  const parts = Object.entries({ subject: Subject, repository: Repository, commit: Commit?.slice(0, 12), run: Run })
  return [Details, ...parts.map(([name, value]) => value && `${name}=${value}`)].filter(Boolean).join(' ')
}

const listing: Listing<Row> = {
  columns: {
    ID: column('ID', 'ID'),
    Time: { ...column('TIME', 'Time'), cell: ({ Time }) => String(Time).replace(/\.\d+/, '') },
    EndedAt: column('ENDED AT', 'EndedAt'),
    Node: column('NODE', 'Node'),
    User: column('USER', 'User'),
    Key: column('KEY', 'Key'),
    Details: { ...column('DETAILS', 'Details'), cell: describeDetails },
    Issuer: signInColumn('Issuer'),
    Subject: signInColumn('Subject'),
    Repository: signInColumn('Repository'),
    Commit: signInColumn('Commit'),
    Run: signInColumn('Run'),
    From: column('FROM', 'From'),
    Action: column('ACTION', 'Action'),
    Object: column('OBJECT', 'Object'),
    Stack: column('STACK', 'Stack'),
    Status: column('STATUS', 'Status'),
    Result: {
      ...column('RESULT', 'Result'),
      cell: ({ Result, Status }) => (Result === 'failed' ? `failed (${Status})` : String(Result)),
    },
  },
  table: ['Time', 'Node', 'User', 'From', 'Action', 'Object', 'Stack', 'Result', 'Key', 'Details'],
}
