import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'
import { postgresPrograms } from '../images/postgres-image.js'

/** A transaction whose commit the database has confirmed. */
export interface Acknowledged {
  id: number
  /** When the answer arrived, by `Date.now()`. */
  atMs: number
}

interface Pace {
  /** The rate at which pgbench starts transactions. */
  transactionsPerSecond: number
  /** How long the writer waits after each acknowledged row. */
  writeEveryMs: number
}

/** This load keeps changing the files of the database, and leaves most of the CPU time to the daemons. */
const lightPace: Pace = { transactionsPerSecond: 25, writeEveryMs: 50 }
/** Each attempt starts a program, and the server may be away for a minute. */
const reconnectAfterMs = 500

/**
 * Load on a PostgreSQL server, from a machine of the lab: pgbench, and a writer that records each of its acknowledged
 * transactions. Both connect again for as long as the server is away.
 */
export class Pgbench implements AsyncDisposable {
  readonly acknowledged: Acknowledged[] = []
  /** The transactions that ended runs of pgbench have reported. */
  private reported = 0
  private nextId = 1
  private running: { stop: AbortController; loops: Promise<unknown> } | undefined
  private readonly connection: string

  constructor(
    private readonly client: LabHost,
    { address, port }: { address: string; port: number },
    private readonly pace = lightPace,
  ) {
    // A host that loses power does not close its connections.
    const limits = 'connect_timeout=3 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1'
    this.connection = `host=${address} port=${port} user=postgres dbname=postgres sslmode=disable ${limits}`
  }

  /** Creates the tables. Each step of `scale` adds 15 MB. */
  async createTables(scale = 1): Promise<void> {
    await this.waitForServer()
    const args = ['-i', '-q', '-s', String(scale), this.connection]
    await this.client.runOk(join(postgresPrograms(), 'pgbench'), args, { timeoutMs: 600_000 })
    await this.query('create table acknowledged (id integer primary key)')
  }

  query(sql: string): Promise<string> {
    return this.client.runOk(join(postgresPrograms(), 'psql'), ['-XqtAc', sql, this.connection])
  }

  /** Starts the load, and waits until the first transactions are acknowledged. */
  async start(): Promise<void> {
    assert.equal(this.running, undefined, 'the load runs already')
    const stop = new AbortController()
    const repeat = async (run: (signal: AbortSignal) => Promise<void>): Promise<void> => {
      while (!stop.signal.aborted) {
        await run(stop.signal)
        await sleep(reconnectAfterMs)
      }
    }
    const loops = Promise.all([repeat((signal) => this.runPgbench(signal)), repeat((signal) => this.runWriter(signal))])
    this.running = { stop, loops }
    await this.waitForTransactions()
  }

  /** Ends the load. It can be started again. */
  async stop(): Promise<void> {
    const { running } = this
    this.running = undefined
    running?.stop.abort()
    await running?.loops
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  /** Waits until the database has acknowledged this many more transactions. */
  async waitForTransactions(count = 10): Promise<void> {
    const wanted = this.acknowledged.length + count
    await eventually('the database acknowledges transactions', () => this.acknowledged.length >= wanted, {
      timeoutMs: 120_000,
    })
  }

  /** The longest time between two acknowledgements since that moment: the pause as a client saw it. */
  longestGapMs(sinceMs: number): number {
    return this.acknowledged.reduce((longest, { atMs }, index) => {
      const previousMs = this.acknowledged[index - 1]?.atMs ?? atMs
      return atMs < sinceMs ? longest : Math.max(longest, atMs - previousMs)
    }, 0)
  }

  /**
   * Asserts that pgbench's sums agree, and that every acknowledged transaction is there. The load may go on meanwhile.
   * With `lostSinceMs`, transactions that were acknowledged from that moment on may be missing, and are forgotten.
   */
  async assertIntact({ lostSinceMs }: { lostSinceMs?: number } = {}): Promise<void> {
    await this.waitForServer()
    const [expected, reported] = [[...this.acknowledged], this.reported]
    // One statement sees one moment.
    const answer = await this.query(`select
      (select sum(abalance) from pgbench_accounts), (select sum(tbalance) from pgbench_tellers),
      (select sum(bbalance) from pgbench_branches), (select coalesce(sum(delta), 0) from pgbench_history),
      (select count(*) from pgbench_history), (select string_agg(id::text, ',') from acknowledged)`)
    const [accounts, tellers, branches, history, transactions, ids = ''] = answer.split('|')
    assert.deepEqual({ accounts, tellers, branches }, { accounts: history, tellers: history, branches: history })
    const present = new Set(ids.split(',').map(Number))
    const missing = expected.filter(({ id }) => !present.has(id))
    assert.deepEqual(
      missing.filter(({ atMs }) => atMs < (lostSinceMs ?? Infinity)),
      [],
      'acknowledged transactions are missing',
    )
    if (lostSinceMs === undefined) {
      assert.ok(Number(transactions) >= reported, `${transactions} of pgbench's ${reported} transactions are there`)
      return
    }
    for (const lost of missing) this.acknowledged.splice(this.acknowledged.indexOf(lost), 1)
    this.reported = 0
  }

  private async waitForServer(): Promise<void> {
    await eventually('the database answers', () => this.query('select 1'), { timeoutMs: 120_000 })
  }

  /** Runs until the connection breaks. */
  private async runPgbench(signal: AbortSignal): Promise<void> {
    // Without -n, each run would empty the history.
    const child = this.spawn('pgbench', ['-n', '-c', '2', '-R', String(this.pace.transactionsPerSecond), '-T', '86400'])
    // SIGALRM is how pgbench learns that its time is over, so it still prints its report.
    const end = (): void => void child.kill('SIGALRM')
    signal.addEventListener('abort', end)
    let report = ''
    child.stdout?.on('data', (chunk: Buffer) => (report += chunk))
    await once(child, 'close')
    signal.removeEventListener('abort', end)
    this.reported += Number(/actually processed: (\d+)/.exec(report)?.[1] ?? 0)
  }

  /** Runs until the connection breaks. psql prints the result of a statement only after its commit. */
  private async runWriter(signal: AbortSignal): Promise<void> {
    const child = this.spawn('psql', ['-XqtA', '-v', 'ON_ERROR_STOP=1'])
    const end = (): void => void child.kill('SIGKILL')
    signal.addEventListener('abort', end)
    const closed = once(child, 'close')
    const insert = (): void =>
      void child.stdin?.write(`insert into acknowledged values (${this.nextId++}) returning id;\n`)
    child.stdin?.on('error', () => undefined)
    insert()
    for await (const line of createInterface({ input: child.stdout ?? assert.fail('psql has no output') })) {
      this.acknowledged.push({ id: Number(line), atMs: Date.now() })
      setTimeout(insert, this.pace.writeEveryMs)
    }
    await closed
    signal.removeEventListener('abort', end)
  }

  private spawn(program: string, args: readonly string[]): ChildProcess {
    return this.client.spawn(join(postgresPrograms(), program), [...args, this.connection], {
      stdio: ['pipe', 'pipe', 'ignore'],
    })
  }
}
