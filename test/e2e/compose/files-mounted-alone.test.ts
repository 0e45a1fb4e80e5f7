import { strict as assert } from 'node:assert'
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import type { Outcome } from '../../lab/run-program.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { createDatabase, insert, loadSqliteImage, select, sqlite } from '../../support/data/sqlite-file.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

const patiently = { timeoutMs: 90_000, everyMs: 300 }

describe('a SQLite file that is mounted alone', function () {
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost
  const pathOf = (...names: string[]): string => join(lab.folder, ...names)

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    await loadSqliteImage(lab.folder, [host])
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  for (const stack of ['volume', 'bind'])
    describe(`as a ${stack} of a stack`, function () {
      this.bail(true)
      function deploy(version: number, more: object = {}, ...flags: string[]): Promise<Outcome> {
        const app = quickService({
          image: 'sqlite',
          environment: { VERSION: version },
          volumes: [`${stack === 'bind' ? pathOf(stack) : '.'}/app.db:/app/app.db`],
          healthcheck: { test: ['CMD', 'true'], interval: '1s' },
          ports: [`${stack === 'bind' ? 8081 : 8082}:80`],
          command: ['httpd', '-f'],
          ...more,
        })
        writeFileSync(pathOf(stack, 'compose.yml'), JSON.stringify({ services: { app } }))
        return host.trySkep('deploy', '--yes', ...flags, '-f', pathOf(stack, 'compose.yml'), stack)
      }
      async function update(version: number): Promise<void> {
        const { code, stdout, stderr } = await deploy(version)
        assert.equal(code, 0, stdout + stderr)
      }
      const run = (line: string): Promise<string> =>
        eventually(
          'the service runs',
          async () => `${await host.skep('service', 'exec', `${stack}_app`, 'sh', '-c', line)}.`,
          patiently,
        ).then((text) => text.slice(0, -1).trim())

      it('keeps its rows through updates', async () => {
        mkdirSync(pathOf(stack))
        createDatabase(pathOf(stack, 'app.db'), 'a')
        await update(1)
        await run(`${insert('b')}; echo old >/app/app.db.cache`)
        await update(2)
        assert.equal(await run(`${select}; ls /app`), 'a b\napp.db\napp.db-shm\napp.db-wal')
      })

      it('keeps the rows of the later version through a rollback', async () => {
        await run(`${sqlite('pragma wal_checkpoint(truncate)')}; ${insert('c')}`)
        await host.skep('stack', 'rollback', '--detach=false', stack)
        assert.equal(await run(`${select}; cat /app/app.db.cache`), 'a b c\nold')
      })

      it('has the rows of a moment after its restore, also through the next update', async () => {
        await update(3)
        await run(insert('d'))
        await host.skep('restore', stack, '--at', 'before-4', '--yes')
        assert.equal(await run(select), 'a b c')
        await update(4)
        assert.equal(await run(select), 'a b c')
      })

      it('takes the rows of a version that never became ready back only with a volume', async () => {
        const { code, stdout, stderr } = await deploy(5, { command: ['sh', '-c', `${insert('broken')}; exit 1`] })
        assert.equal(code, 1, stdout + stderr)
        assert.equal(await run(`echo $VERSION; ${select}`), `4\na b c${stack === 'bind' ? ' broken' : ''}`)
        await run(sqlite("delete from rows where name = 'broken'"))
      })

      it('keeps its rows through a restart, a kill and a power cut', async () => {
        await run(insert('e'))
        await host.skep('service', 'restart', `${stack}_app`)
        await run(insert('f'))
        await host.skep('kill', `${stack}_app.1`)
        await run(insert('g'))
        await powerCut(lab, host)
        await host.startDaemon()
        await run(insert('h'))
        await update(6)
        assert.equal(await run(select), 'a b c e f g h')
      })

      it('fails an update that would start the new task beside the one with the log', async () => {
        const startFirst = { deploy: { update_config: { order: 'start-first' } } }
        const asked = await deploy(7, startFirst)
        // Only a volume needs consent for that.
        const [, planId] = /--if-plan\s+(\w+)/.exec(asked.stderr) ?? []
        const { code, stdout, stderr } = planId ? await deploy(7, startFirst, '--if-plan', planId) : asked
        assert.equal(code, 1, stdout + stderr)
        assert.match((stdout + stderr).replaceAll(/\s+/g, ' '), /only it has the log of \/app\/app\.db/)
        assert.equal(await run(`echo $VERSION; ${select}`), '6\na b c e f g h')
        await update(8)
        assert.equal(await run(`echo $VERSION; ${select}`), '8\na b c e f g h')
      })
    })

  describe('in containers', () => {
    const create = (name: string, file: string, line: string, ...flags: string[]): Promise<string> =>
      host.docker('create', '--name', name, ...flags, '-v', `${pathOf(file)}:/app/app.db`, 'sqlite', 'sh', '-c', line)
    const start = (name: string): Promise<string> => host.docker('start', '-a', name)

    it('goes on with the log of a container that was removed, which keeps its owner', async () => {
      createDatabase(pathOf('removed.db'), 'a')
      await create('first', 'removed.db', `${insert('b')}; chown 33:34 /app/app.db-wal`)
      await start('first')
      await host.docker('rm', 'first')
      await create('second', 'removed.db', `stat -c %u:%g /app/app.db-wal; ${select}`)
      assert.equal(await start('second'), '33:34\na b')
    })

    it('rolls back a transaction that the last container has left half written', async () => {
      createDatabase(pathOf('journal.db'), 'a', 'delete')
      const fill =
        'with recursive n(i) as (select 1 union all select i+1 from n limit 300) select zeroblob(3000) from n'
      await create('filler', 'journal.db', sqlite(`create table large as ${fill}`))
      await start('filler')
      const spill = "pragma cache_size=5; begin; update rows set name='half'; delete from large where rowid % 2"
      await create('killed', 'journal.db', `${sqlite(spill)} '.shell kill -9 $PPID'; test -s /app/app.db-journal`)
      await start('killed')
      await create('next', 'journal.db', `${select}; ${sqlite('select count(*) from large')}`)
      assert.equal(await start('next'), 'a\n300')
    })

    it("keeps a server's log after another container has read the file beside it", async () => {
      createDatabase(pathOf('served.db'), 'a')
      await create('server', 'served.db', 'sleep 600')
      await host.docker('start', 'server')
      await host.docker('exec', 'server', 'sh', '-c', insert('b'))
      await create('reader', 'served.db', select)
      await start('reader')
      await host.docker('kill', 'server')
      await create('successor', 'served.db', select)
      assert.equal(await start('successor'), 'a b')
    })

    it('gets no old log from a container that was idle while another changed the file', async () => {
      createDatabase(pathOf('shared.db'), 'a')
      await create('earlier', 'shared.db', insert('b'))
      await start('earlier')
      for (const name of ['busy', 'idle']) {
        await create(name, 'shared.db', 'sleep 600')
        await host.docker('start', name)
      }
      await host.docker('exec', 'busy', '/usr/bin/sqlite3', '/app/app.db', "insert into rows values ('c')")
      for (const name of ['busy', 'idle']) await host.docker('kill', name)
      await create('later', 'shared.db', select)
      assert.equal(await start('later'), 'a b c')
    })

    it('gets no old log after its owner has written another database into it', async () => {
      createDatabase(pathOf('replaced.db'), 'a')
      createDatabase(pathOf('other.db'), 'other')
      await create('old', 'replaced.db', `${select}; ${insert('b')}`)
      await start('old')
      copyFileSync(pathOf('other.db'), pathOf('replaced.db'))
      await create('new', 'replaced.db', select, '--rm')
      assert.equal(await start('new'), 'other')
      assert.equal(await start('old'), 'other')
    })
  })
})
