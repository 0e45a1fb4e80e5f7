import { strict as assert } from 'node:assert'
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinWords } from '#base/words.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { Lab } from '../../lab/lab.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { initSwarm, printLogs } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually, stretchByLoad } from '../../support/eventually.js'
import { LabClient } from '../../support/http/lab-client.js'
import { copyForAllUsers } from '../../lab/public-copy.js'
import { shopImages, skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { mirrorFlags, startMirror } from '../../support/images/public-images.js'
import { assertQuiet } from '../../support/manual/quiet-deployment.js'
import { uploadImage } from '../../support/registries/upload-image.js'
import { readScreen } from '../../support/terminal-screen.js'

const size = { columns: 120, rows: 30 }

describe('skep deploy of the shop, on a terminal', function () {
  this.timeout(600_000)
  let lab: Lab
  let host: LabHost
  let folder: string

  /** Returns the rows that stay on the screen. `script` of util-linux gives the command its terminal. */
  async function deploy(code: number): Promise<string[]> {
    const words = [process.execPath, skepProgram, '-H', `unix://${host.socketPath}`, 'deploy']
    const command = `cd ${joinWords([folder])} && stty cols ${size.columns} rows ${size.rows} && ${joinWords(words)}`
    const outcome = await host.run('script', ['-qec', command, '/dev/null'], {
      env: { SUDO_USER: 'ann' },
      timeoutMs: stretchByLoad(240_000),
    })
    const rows = readScreen(outcome.stdout, size)
    assert.equal(outcome.code, code, rows.join('\n'))
    return rows
  }
  async function deployWell(): Promise<string> {
    const rows = await deploy(0)
    assert.ok(rows.length <= 12, rows.join('\n'))
    assert.ok(rows.includes('Service shop_web answers at https://shop.localhost'), rows.join('\n'))
    return rows.join('\n')
  }
  const readEndOfFailure = async (code: number): Promise<string> => (await deploy(code)).slice(-15).join('\n')

  before(async function () {
    skipWithoutApplicationImages(this)
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    const { outside } = lab
    using mirror = new LabClient(outside, `http://${await startMirror(lab)}`, { address: outside.publicAddress })
    for (const makeRecipe of shopImages) await uploadImage(mirror, makeRecipe())
    await host.startDaemon(mirrorFlags(lab))
    await initSwarm(host)
    folder = join(host.folder, 'shop')
    copyForAllUsers(join(repositoryRoot, 'examples/shop'), folder)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('leaves at most 12 rows at the first time, and the history says who it was', async () => {
    const screen = await deployWell()
    assertQuiet(screen.split('\n'), { isFirst: true })
    assert.match(screen, /^\[\+\] Building .* FINISHED\n(\w+, ){4}\w+: new \(starts 5 tasks\)$/m)
    assert.match(await host.skep('stack', 'history', '--format={{.By}}', 'shop'), /^ann@[\w.-]+$/)
  })

  it('leaves only the plan and the result of a new version', async () => {
    writeFileSync(join(folder, 'shop/__init__.py'), 'VERSION = 2\n')
    assertQuiet((await deployWell()).split('\n'), { isFirst: false })
  })

  it('ends with the output of a step that fails the build', async () => {
    const file = join(folder, 'Dockerfile')
    const before = readFileSync(file)
    appendFileSync(file, `RUN ${'true && \\\n'.repeat(15)} seq 40 && echo "no such $((6 * 7))" && false\n`)
    const end = await readEndOfFailure(1)
    writeFileSync(file, before)
    assert.match(end, /no such 42\n[^]*^The build failed: /m)
  })

  it('ends with the cause of a failed migration, and does not call the web server failed', async () => {
    const migration = join(folder, 'shop/migrations/0002_tidy.py')
    writeFileSync(migration, 'import typo\n')
    const end = await readEndOfFailure(1)
    assert.match(end, /^The deployment of shop failed: migrate exited with code 1\.$/m)
    assert.match(end, /^ {2}ModuleNotFoundError: No module named 'typo'\nStack shop was rolled back to revision 2\./m)
    assert.match(end, /^All services run as before\.$/m)
    const { stderr } = await host.trySkep('deploy', '-f', join(folder, 'compose.yml'))
    rmSync(migration)
    assert.match(stderr, /^The deployment of shop failed: migrate exited[^]*^ {2}shop_web runs the earlier version\.$/m)
    assert.doesNotMatch(await deployWell(), /PROBLEM/)
  })

  it('ends with the problems of a stack that serves', async () => {
    const repository = join(host.folder, 'backups')
    await createCheapRepository(repository)
    const credentials = join(host.folder, 'restic.env')
    writeFileSync(credentials, 'RESTIC_PASSWORD=correct horse\n')
    const flags = ['--credentials-file', credentials, '--recovery-file', join(host.folder, 'recovery.txt')]
    await host.skep('backup', 'setup', repository, ...flags)
    rmSync(repository, { recursive: true })
    writeFileSync(repository, '')
    assert.notEqual((await host.trySkep('backup', 'now', 'shop')).code, 0)
    await eventually('the leader has recorded the problem', async () =>
      JSON.stringify(await host.getJson('/skep/v1/problems')).includes('backup-late'),
    )
    assert.match(await deployWell(), /^PROBLEM: .*backup[^]*"skep status shop" shows what to do\.$/m)
  })
})
