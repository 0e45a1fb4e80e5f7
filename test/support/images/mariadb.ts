import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { LabHost } from '../../lab/lab-host.js'
import type { ImageRecipe } from './busybox-image.js'
import { eventually } from '../eventually.js'
import { filesWithLibraries } from '../engine/host-files.js'
import type { Acknowledged } from '../data/pgbench.js'

const accounts = 20_000
const writeEveryMs = 50

/**
 * An image with the MariaDB of this machine's package, with its data in `/data` and no passwords. The small buffer pool
 * makes InnoDB write pages all the time, which it does with direct and asynchronous I/O.
 */
export function mariadbImage(name: string): ImageRecipe {
  const command = [
    ...['/usr/sbin/mariadbd', '--no-defaults', '--user=root', '--datadir=/data', '--socket=/tmp/socket'],
    ...['--skip-grant-tables', '--skip-name-resolve', '--innodb-buffer-pool-size=8M', '--innodb-log-file-size=16M'],
  ]
  return { name, command, files: filesWithLibraries(['/usr/sbin/mariadbd']) }
}

/** Load on a MariaDB server: each transaction pays into ten accounts and records itself. It reconnects by itself. */
export class MariadbLoad {
  private acknowledged: Acknowledged[] = []
  private nextId = 1
  private isStopped = false
  private loop: Promise<void> | undefined
  private writer: ChildProcess | undefined
  private readonly flags: string[]

  constructor(
    private readonly client: LabHost,
    address: string,
  ) {
    this.flags = ['--no-defaults', '-h', address, '--connect-timeout=3', '--skip-reconnect', '--unbuffered', '-BN']
  }

  async start(): Promise<void> {
    await eventually('MariaDB answers', () => this.query('select 1'), { timeoutMs: 120_000, everyMs: 500 })
    await this.query(`create database bank; use bank;
      create table payments (id int primary key);
      create table accounts (id int primary key, balance int, filler varchar(500), key (balance));
      insert into accounts select seq, 0, repeat(md5(seq), 15) from seq_0_to_${accounts - 1}`)
    this.loop = this.writeUntilStopped()
    await this.waitForTransactions()
  }

  async stop(): Promise<void> {
    this.isStopped = true
    this.reconnect()
    await this.loop
  }

  /** A host that loses power does not close its connections, and the client has no timeout for that. */
  reconnect(): void {
    this.writer?.kill('SIGKILL')
  }

  async waitForTransactions(count = 10): Promise<void> {
    const wanted = this.acknowledged.length + count
    await eventually('MariaDB acknowledges transactions', () => this.acknowledged.length >= wanted, {
      timeoutMs: 120_000,
    })
  }

  /** Asserts that tables and sums are sound, and that only transactions from `lostSinceMs` on are missing. */
  async assertIntact(lostSinceMs: number): Promise<void> {
    const expected = [...this.acknowledged]
    const answer = await this.query(`start transaction with consistent snapshot;
      select sum(balance) from bank.accounts ignore index (balance); select id from bank.payments`)
    const [sum, ...ids] = answer.split('\n').map(Number)
    assert.equal(sum, 10 * ids.length)
    const present = new Set(ids)
    const missing = expected.filter(({ id }) => !present.has(id))
    assert.deepEqual(
      missing.filter(({ atMs }) => atMs < lostSinceMs),
      [],
    )
    this.acknowledged = this.acknowledged.filter((one) => !missing.includes(one))
    assert.match(await this.query('check table bank.accounts, bank.payments'), /^.*status\tOK\n.*status\tOK$/)
  }

  private query(sql: string): Promise<string> {
    return this.client.runOk('mariadb', [...this.flags, '-e', sql])
  }

  private async writeUntilStopped(): Promise<void> {
    while (!this.isStopped) {
      await this.writeUntilDisconnected()
      await eventually('MariaDB answers again', async () => this.isStopped || this.query('select 1'), {
        timeoutMs: Infinity,
      })
    }
  }

  /** The client ends at the first error, so it prints an id only after its commit. */
  private async writeUntilDisconnected(): Promise<void> {
    const child = this.client.spawn('mariadb', [...this.flags, 'bank'], { stdio: ['pipe', 'pipe', 'ignore'] })
    const closed = once(child, 'close')
    this.writer = child
    const pay = (): void => {
      const id = this.nextId++
      const payees = Array.from({ length: 10 }, (_, at) => (id * 7919 + (at * accounts) / 10) % accounts)
      const update = `update accounts set balance = balance + 1 where id in (${payees.join()})`
      child.stdin?.write(`begin;\n${update};\ninsert into payments values (${id});\ncommit;\nselect ${id};\n`)
    }
    child.stdin?.on('error', () => undefined)
    pay()
    for await (const line of createInterface({ input: child.stdout ?? assert.fail('the client has no output') })) {
      this.acknowledged.push({ id: Number(line), atMs: Date.now() })
      setTimeout(pay, writeEveryMs)
    }
    await closed
  }
}
