import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import { eventually } from '../../../support/eventually.js'
import type { LabClient } from '../../../support/http/lab-client.js'
import type { Access } from './access.js'
import { Application, type Upload, type Version } from './application.js'
import type { Servers } from './servers.js'

interface Orders {
  version: number
  orders: { item: string; confirmed_by: number | null }[]
}

/** Each schema change adds an optional column, so that older code still works after it. */
const columnsOf = ({ schema }: Version): string[] => Array.from({ length: schema }, (_, at) => `note_${at + 1}`)
const columnType = 'models.TextField(null=True)'

const migration = (after: string, ...operations: string[]): string => `from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("shop", "${after}")]
    atomic = False
    operations = [${operations.map((operation) => `migrations.${operation}`).join(', ')}]
`

const gunicorn = 'gunicorn --preload --bind 0.0.0.0:8000 --threads 4 shop.wsgi'
const failing = 'RunSQL("ALTER TABLE missing_table ADD note text")'
const flawedOperations = {
  'migration fails': [failing],
  'migration drops a column and fails': ['RunSQL("ALTER TABLE shop_order DROP coupon")', failing],
  'migration drops a table': ['RunSQL("DROP TABLE coupons")'],
}

/** It takes the place of Django's command, and notes each run in the database. */
const countingMigrate = `from django.core.management.commands import migrate
from django.db import connection


class Command(migrate.Command):
    def handle(self, *args, **options):
        connection.cursor().execute("CREATE TABLE IF NOT EXISTS runs (); INSERT INTO runs DEFAULT VALUES")
        super().handle(*args, **options)
`

/** examples/shop. */
export class Shop extends Application {
  /** A setting of the worker alone, which the Compose file has from 1 on. */
  batchSize = 0
  readonly volumes = ['pgdata', 'queue', 'uploads']
  readonly databases = ['db', 'redis']
  readonly access: Access

  constructor(servers: Servers, name: 'shop' | 'pushed' | 'trial') {
    super(servers, name, 'shop')
    const ports = name === 'shop' ? [{ port: 8000 }, { port: 5432, address: '127.0.0.1' }] : []
    this.access = { ports, routes: [{ url: `https://${name}.localhost` }] }
  }

  writeFiles(version: Version): void {
    const { number, flaw } = version
    const columns = columnsOf(version)
    const migrationPath = (name: string): string => join(this.directory, 'shop/migrations', `${name}.py`)
    this.editFile('shop/__init__.py', () => `VERSION = ${number}\n`)
    this.editFile('shop/wsgi.py', (text) => (flaw === 'crashes' ? `import missing_module\n${text}` : text))
    this.editFile('shop/models.py', (text) => text + columns.map((name) => `    ${name} = ${columnType}\n`).join(''))
    this.editFile('compose.yml', (text) => this.editComposeFile(text, version))
    writeFileSync(join(this.directory, 'shop/management/commands/migrate.py'), countingMigrate)
    let last = '0001_initial'
    for (const name of columns) {
      writeFileSync(migrationPath(name), migration(last, `AddField("order", "${name}", ${columnType})`))
      last = name
    }
    if (flaw && flaw !== 'crashes') writeFileSync(migrationPath('flawed'), migration(last, ...flawedOperations[flaw]))
    else rmSync(migrationPath('flawed'), { force: true })
  }

  async countMigrationRuns(): Promise<number> {
    return Number(await this.query('SELECT count(*) FROM runs'))
  }

  query(sql: string): Promise<string> {
    return this.servers.first.skep('service', 'exec', `${this.name}_db`, 'psql', '-U', 'shop', '-Atc', sql)
  }

  /** The keys of the services that keep running the shop's image. */
  listProcesses(): string[] {
    return [...(this.serving.hasReports ? ['reports'] : []), 'web', 'worker']
  }

  /** The first page gives the browser its CSRF cookie. */
  setUp(): Promise<void> {
    return this.visit()
  }

  async visit(): Promise<void> {
    await this.browser.expect(200, '/')
  }

  addRow(text: string): Promise<void> {
    return this.order(this.browser, [['name="item"', text]])
  }

  async addUpload(name: string, content: string, browser = this.browser): Promise<Upload> {
    await this.order(browser, [
      ['name="item"', name],
      [`name="attachment"; filename="${name}"`, content],
    ])
    return { path: `/uploads/${name}`, content }
  }

  async listRows(): Promise<string[]> {
    return (await this.fetchOrders()).orders.map(({ item }) => item)
  }

  /** The worker writes its version into each order that it confirms. */
  async fetchReport(): Promise<Record<string, unknown>> {
    const probe = randomUUID()
    await this.addRow(probe)
    const findConfirmed = async (): Promise<Record<string, unknown> | undefined> => {
      const { version, orders } = await this.fetchOrders()
      const order = orders.find(({ item }) => item === probe)
      if (!order?.confirmed_by) return undefined
      const columns = Object.keys(order).filter((name) => name.startsWith('note_'))
      return { web: version, worker: order.confirmed_by, columns }
    }
    return eventually('the worker confirms an order', findConfirmed, { everyMs: 500 })
  }

  expectedReport(): Record<string, unknown> {
    return { web: this.serving.number, worker: this.serving.number, columns: columnsOf(this.serving) }
  }

  private editComposeFile(
    original: string,
    { usesPreStart, usesStartScript, hasReports, databaseImage }: Version,
  ): string {
    const file = parseDocument(original)
    const set = (path: string, value: unknown): void => file.setIn(['services', ...path.split('.')], value)
    set('web.ports', ['8000:8000'])
    set('db.ports', ['127.0.0.1:5432:5432'])
    if (databaseImage) set('db.image', databaseImage)
    if (this.batchSize > 0) set('worker.environment', { BATCH_SIZE: this.batchSize })
    if (hasReports) set('reports', { image: 'shop-app', command: 'sleep 1d', stop_signal: 'KILL' })
    if (usesPreStart) set('web.pre_start', [{ command: 'python manage.py migrate' }])
    if (usesStartScript) set('web.command', ['sh', '-c', `python manage.py migrate && exec ${gunicorn}`])
    if (usesPreStart || usesStartScript) {
      file.deleteIn(['services', 'migrate'])
      set('web.depends_on', { db: { condition: 'service_healthy' } })
      set('worker.depends_on', ['web'])
    }
    return String(file)
  }

  private async fetchOrders(): Promise<Orders> {
    return JSON.parse((await this.browser.expect(200, '/orders.json')).body) as Orders
  }

  private async order(browser: LabClient, fields: [disposition: string, value: string][]): Promise<void> {
    const parts = fields.map(
      ([field, value]) => `--part\r\nContent-Disposition: form-data; ${field}\r\n\r\n${value}\r\n`,
    )
    const headers = {
      'content-type': 'multipart/form-data; boundary=part',
      origin: browser.origin,
      'x-csrftoken': browser.cookies.get('csrftoken') ?? '',
    }
    await browser.expect(302, '/', { method: 'POST', headers, body: `${parts.join('')}--part--\r\n` })
  }
}
