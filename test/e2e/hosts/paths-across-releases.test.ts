import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe("a project's paths that 0.5.0 has deployed from a clone with the umask 027", function () {
  this.bail(true)
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost

  const inClone = (line: string): unknown =>
    execFileSync('sh', ['-ec', `umask 027; mkdir -p shop; cd shop; git init -q; ${line}; git add .`], {
      cwd: lab.folder,
    })
  const deployWords = (): string[] => ['deploy', '-f', join(lab.folder, 'shop', 'compose.yml')]
  const inWeb = (line: string): Promise<string> => host.skep('exec', 'shop_web.1', 'sh', '-c', line)
  const taskOfWeb = async (): Promise<unknown> => (await converged(host, 'shop_web', 1))[0]?.ID

  before(async function () {
    if (!isInHistory('0.5.0')) skipBecause(this, 'the upgrade from 0.5.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 1, managers: 1, daemon: await earlierDaemon('0.5.0') })
    host = lab.host(1)
    const web = quickService({ volumes: ['./conf:/conf', './data:/data', './dags:/dags'] })
    inClone(`mkdir conf data dags; echo '${JSON.stringify({ services: { web } })}' >compose.yml; echo data >.gitignore`)
    inClone('echo one >conf/a; echo seed >data/rows; touch dags/.gitkeep')
    await runEarlier('0.5.0', host, ...deployWords(), '--yes')
    await inWeb('echo mine | tee /data/rows /dags/cache')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('keep their data through the upgrade and the next deployment, which needs no answer', async () => {
    const task = await taskOfWeb()
    await host.upgrade()
    await allWell(host, 60_000)
    assert.equal(await taskOfWeb(), task)
    await host.skep(...deployWords())
    assert.equal(await inWeb('cat /conf/a /data/rows /dags/cache'), 'one\nmine\nmine')
  })

  it('get later files, and keep their data', async () => {
    inClone('echo two >conf/a; echo first >dags/a')
    await host.skep(...deployWords())
    const line = 'cat /conf/a /data/rows /dags/*; stat -c %a /conf/a /dags/a'
    assert.equal(await inWeb(line), 'two\nmine\nfirst\nmine\n644\n644')
  })
})
