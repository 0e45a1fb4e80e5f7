import { strict as assert } from 'node:assert'
import { randomUUID } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { Outcome } from '../../../lab/lab-host.js'
import { tasks } from '../../../lab/swarm.js'
import { eventually } from '../../../support/eventually.js'
import type { LabResponse } from '../../../support/http/lab-client.js'
import type { Servers } from './servers.js'

const password = 'honey-and-wax'

/** It has nothing of skep's. The health check suits an ordinary start, as such checks do. */
const composeFile = (tag: string): string => `services:
  app:
    image: miniflux/miniflux:${tag}
    restart: always
    ports: ["8080:8080"]
    depends_on:
      db: {condition: service_healthy}
    environment:
      DATABASE_URL: postgres://reader:${password}@db/reader?sslmode=disable
      RUN_MIGRATIONS: 1
      CREATE_ADMIN: 1
      ADMIN_USERNAME: owner
      ADMIN_PASSWORD: ${password}
    healthcheck:
      test: [CMD, /usr/bin/miniflux, -healthcheck, auto]
      interval: 5s
  db:
    image: postgres:17
    restart: always
    environment:
      POSTGRES_USER: reader
      POSTGRES_PASSWORD: ${password}
    volumes: ["database:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, reader]
      interval: 10s
      start_period: 1m
volumes:
  database:
`

/** Miniflux with its PostgreSQL, as the stack `reader`. Its rows are categories of feeds. */
export class Reader {
  private readonly acknowledged: string[] = []

  constructor(private readonly servers: Servers) {}

  deploy(tag: string): Promise<Outcome> {
    const { laptop } = this.servers
    const directory = join(laptop.projects, 'reader')
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'compose.yml'), composeFile(tag))
    return laptop.run(['deploy'], { directory })
  }

  async addRow(): Promise<void> {
    const title = randomUUID()
    await this.ask(201, '/v1/categories', JSON.stringify({ title }))
    this.acknowledged.push(title)
  }

  /** Checks that every acknowledged row is there, and that another can be written. */
  async checkRows(): Promise<void> {
    const rows = JSON.parse((await this.ask(200, '/v1/categories')).body) as { title: string }[]
    const lost = this.acknowledged.filter((title) => !rows.some((row) => row.title === title))
    assert.deepEqual(lost, [], 'the reader has lost rows')
    await this.addRow()
  }

  async readVersion(): Promise<string> {
    return (JSON.parse((await this.ask(200, '/v1/version')).body) as { version: string }).version
  }

  async readSchemaVersion(): Promise<number> {
    return Number(await this.query('SELECT version FROM schema_version'))
  }

  async listTasks(): Promise<SwarmTask[]> {
    return (await tasks(this.servers.first, 'reader_app')) as SwarmTask[]
  }

  /**
   * Until the result is disposed of, a start of Miniflux waits in its migration without using any CPU, as it does while the
   * database works on a large table. A Miniflux that runs does not notice.
   */
  async holdUpMigrations(): Promise<AsyncDisposable> {
    const sql = 'LOCK TABLE schema_version; SELECT pg_sleep(3600)'
    const holder = this.query(sql).catch(() => undefined)
    const sleepers = "FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    await eventually('the lock is held', async () => (await this.query(`SELECT count(*) ${sleepers}`)) === '1')
    return {
      [Symbol.asyncDispose]: async () => {
        await this.query(`SELECT pg_terminate_backend(pid) ${sleepers}`)
        await holder
      },
    }
  }

  private query(sql: string): Promise<string> {
    return this.servers.first.skep('service', 'exec', 'reader_db', 'psql', '-U', 'reader', '-Atc', sql)
  }

  private async ask(status: number, path: string, body?: string): Promise<LabResponse> {
    using client = this.servers.openBrowser('http://reader.test:8080')
    const headers = { authorization: `Basic ${btoa(`owner:${password}`)}` }
    return await client.expect(status, path, { headers, ...(body !== undefined && { method: 'POST', body }) })
  }
}
