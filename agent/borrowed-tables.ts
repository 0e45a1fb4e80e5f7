/*
 * A host that boots while no manager answers has no tables, and so no routes or published ports. They cannot come from its
 * disk, because they have the keys of certificates, and an address may belong to another service by now. So it keeps only a
 * hash of each row, and borrows the rows from another node. A row that matches was once sent to it by a leader, so it need
 * not trust that node, and is still in use there.
 */
import { hash } from 'node:crypto'
import { delay, TimeLimit, type Clock, type Timer } from '#base/clock.js'
import { invalid, StatusError, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { shuffled, type Rng } from '#base/rng.js'
import { readAtMost } from '#base/streams.js'
import { TimeSlice } from '#base/time-slice.js'
import { readBootRecord, writeBootRecord } from '#engine/kernel/boot-record.js'
import { defaults } from '#model/defaults.js'
import { httpSettingsKey } from '#model/networks/network-table.js'
import { complete, listOf, text } from '#model/schema/json-check.js'
import { firstContactMs } from '#model/services/stop-on-disconnect.js'
import { maintenanceKeyPrefix } from '#model/stacks/stack-maintenance.js'
import type { PeerCall, Peers } from '#wire/peer/peers.js'
import type { ClusterTables, TableRow } from './network/tables/cluster-tables.js'

/** A node's record of the tables that a leader has sent. */
export interface TableHashes {
  hashes: string[]
  /** Some of the other nodes. */
  lenders: { nodeId: string; host: string }[]
}

interface Loan {
  /** Each is the JSON of a `TableRow`. */
  rows: string[]
  /** The tasks that the lender does not reach. */
  goneIds: string[]
}

export interface BorrowedTablesDeps {
  tables: ClusterTables
  records: Bucket<TableHashes>
  peers: Peers
  /** A boot record, which says that a leader has sent the tables. */
  markPath: string
  /** Applies the rows, unless a leader has sent the tables meanwhile. */
  apply(rows: TableRow[]): Promise<void>
  clock: Clock
  rng: Rng
  log: Logger
}

const service = 'network-tables'
const recordKey = 'last'
const lendersMax = 16
const retryMs = 5_000
const loanTimeoutMs = 10_000
const loanBytesMax = 256 * 1024 * 1024
/** Changes are collected for this long, and in a large swarm for so much longer for each row. */
const [saveAfterMinMs, saveAfterRowMs] = [2_000, 5]

const loanShape = complete<Loan>({ rows: listOf(text), goneIds: listOf(text) })
const hashOf = (json: string): string => hash('sha256', json, 'base64url').slice(0, 22)

export class BorrowedTables {
  private goneIds: ReadonlySet<string> = new Set()
  private nodeId: string | undefined
  private ended = new AbortController()
  private saving: Timer | undefined
  private saved = { text: '', rowCount: 0 }

  constructor(private readonly deps: BorrowedTablesDeps) {
    deps.peers.serve(
      service,
      Object.assign((call: PeerCall) => this.lend(call), { checksCaller: true }),
    )
  }

  /** After a restart of only the daemon, the kernel and the proxy still have their rules. */
  begin(nodeId: string): void {
    this.nodeId = nodeId
    this.ended = new AbortController()
    const record = this.deps.records.get(recordKey)
    if (record && !readBootRecord(this.deps.markPath)) this.borrow(record, this.ended.signal).catch(() => undefined)
  }

  end(): void {
    this.ended.abort(unavailable('the node is stopping'))
    this.saving?.cancel()
    this.saving = this.nodeId = undefined
  }

  /** For a node that has left its swarm. */
  async clear(): Promise<void> {
    this.end()
    this.saved.text = ''
    await this.deps.records.delete(recordKey)
  }

  /** Whether the lender did not reach the task. */
  isGone(taskId: string): boolean {
    return this.deps.tables.isBorrowed && this.goneIds.has(taskId)
  }

  /** Call it after each update that a leader has sent. */
  saveSoon(): void {
    const { clock, log } = this.deps
    if (this.nodeId === undefined) return
    this.saving ??= clock.setTimer(saveAfterMinMs + saveAfterRowMs * this.saved.rowCount, () => {
      this.saving = undefined
      this.save().catch((err: unknown) => log.debug('cannot record the hashes of the network tables', { err }))
    })
  }

  private async save(): Promise<void> {
    const { tables, records, markPath } = this.deps
    if (this.saved.text === '') writeBootRecord(markPath, {})
    const others = [...tables.peers.values()].filter(({ nodeId, address }) => nodeId !== this.nodeId && address !== '')
    const lenders = others.slice(0, lendersMax).map(({ nodeId, address }) => ({ nodeId, host: address }))
    const hashes = lenders.length > 0 ? await this.mapRows(hashOf) : []
    const text = hashOf(hashes.join())
    if (text === this.saved.text || this.nodeId === undefined) return
    await (hashes.length > 0 ? records.put(recordKey, { hashes, lenders }) : records.delete(recordKey))
    this.saved = { text, rowCount: hashes.length }
  }

  /** The rows that visitors need, each network before its members. None if nothing is published. */
  private async mapRows(map: (json: string) => string): Promise<string[]> {
    const { tables } = this.deps
    const visited = tables.listVisited().filter(({ services }) => services.size > 0)
    if (visited.length === 0) return []
    const rows: Omit<TableRow, 'action'>[] = [
      ...[...tables.peers.values()].map((peer) => ({ peer })),
      ...visited.flatMap(({ network, services, endpoints, httpRows }) => [
        { network },
        ...[...services.values()].map((one) => ({ service: one })),
        ...[...endpoints.values()].map((endpoint) => ({ endpoint })),
        ...[...httpRows].map(([key, value]) => ({ http: { networkId: network.id, key, value } })),
      ]),
    ]
    const slice = new TimeSlice()
    const mapped: string[] = []
    for (const row of rows) {
      mapped.push(map(JSON.stringify({ action: 'update', ...row })))
      await slice.pause()
    }
    return mapped
  }

  /** The leader sends these rows to every node. A node that was removed is not in tables that have newer keys than it had. */
  private async lend(call: PeerCall): Promise<void> {
    const { tables } = this.deps
    if (!tables.peers.has(call.nodeId)) throw new StatusError('forbidden', 'this node does not know the caller')
    const onLostNodes = tables
      .listVisited()
      .flatMap(({ endpoints }) => [...endpoints.values()])
      .flatMap(({ nodeId, taskId }) => (tables.lost.has(nodeId) ? taskId : []))
    const loan: Loan = { rows: await this.mapRows((json) => json), goneIds: [...tables.outOfReach, ...onLostNodes] }
    call
      .accept()
      .on('error', () => undefined)
      .end(JSON.stringify(loan))
      .resume()
  }

  private async borrow({ hashes, lenders }: TableHashes, signal: AbortSignal): Promise<void> {
    const { tables, clock, rng, log } = this.deps
    const known = new Set(hashes)
    for (let waitMs = firstContactMs; ; waitMs = retryMs) {
      await delay(clock, waitMs, signal)
      for (const lender of shuffled(rng, lenders)) {
        if (tables.isComplete) return
        const loan = await this.ask(lender, signal).catch((err: unknown) => {
          signal.throwIfAborted()
          log.debug('cannot borrow the network tables', { node: lender.nodeId, err })
        })
        const rows = loan ? keepKnownRows(loan.rows, known) : []
        if (!rows.some((row) => row.service)) continue
        log.warn('no manager answers: serving the routes and ports that another node confirms', { node: lender.nodeId })
        this.goneIds = new Set(loan?.goneIds)
        return this.deps.apply(rows).catch((err: unknown) => log.error('cannot apply borrowed tables', { err }))
      }
    }
  }

  private async ask({ nodeId, host }: TableHashes['lenders'][number], signal: AbortSignal): Promise<Loan> {
    using limit = new TimeLimit(this.deps.clock, loanTimeoutMs, () => unavailable('the node does not answer'), signal)
    const address = { host, port: defaults.remoteApiPort }
    const stream = await this.deps.peers.open({ nodeId, service, request: {}, address }, limit.signal)
    const json = await readAtMost(stream.end(), loanBytesMax, () => invalid('the tables are too large'))
    return loanShape(JSON.parse(json.toString('utf8')), 'answer')
  }
}

/** A row that has changed is left out. No route is served without the settings, or past a maintenance page that is new. */
function keepKnownRows(offered: readonly string[], known: ReadonlySet<string>): TableRow[] {
  const isKnown = (json: string): boolean => known.has(hashOf(json))
  const rows = offered.filter(isKnown).map((json) => JSON.parse(json) as TableRow)
  const lacksPage = offered.some((json) => !isKnown(json) && json.includes(`"key":"${maintenanceKeyPrefix}`))
  const mayRoute = !lacksPage && rows.some(({ http }) => http?.key === httpSettingsKey)
  const networkIds = new Set(rows.flatMap(({ network }) => network?.id ?? []))
  const nodeIds = new Set(rows.flatMap(({ peer }) => peer?.nodeId ?? []))
  return rows.filter(({ service: one, endpoint }) =>
    one ? networkIds.has(one.networkId) && (mayRoute || !one.http) : !endpoint || nodeIds.has(endpoint.nodeId),
  )
}
