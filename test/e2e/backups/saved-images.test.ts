import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser, type LabUser } from '../../support/hosts/lab-users.js'

const compose = `services:
  web:
    build: .
    image: shop-web
    command: sleep 1d
    stop_signal: SIGKILL
    volumes: ["data:/data", "cache:/cache", "./site.conf:/site.conf:ro"]
    deploy: {placement: {constraints: [node.role == worker]}, update_config: {monitor: 1s}}
volumes: {data: {}, cache: {x-backup: off}}
`

describe("the backup of a deployer's stack", function () {
  this.timeout(400_000)
  let lab: Lab
  let deployer: LabUser
  const pathOf = (name: string): string => join(lab.folder, name)

  function asDeployer(...args: string[]): Promise<string> {
    const manager = lab.host(1)
    return manager.runSkepOk(args, { env: deployer.env(manager), timeoutMs: 240_000 })
  }

  before(async () => {
    lab = await startLab(2)
    const manager = lab.host(1)
    await Promise.all([initSwarm(manager), createCheapRepository(pathOf('repository'))])
    await joinSwarm(lab.host(2), manager)
    deployer = await addLabUser(manager, 'ann', 'deployer', ['shop'])
    await manager.skep('stack', 'grant', 'shop', '--build', 'shop-web', '--image', 'busybox')
    mkdirSync(pathOf('shop'))
    const files = {
      'compose.yml': compose,
      Dockerfile: 'FROM busybox\nCOPY app /app\n',
      app: 'built\n',
      'site.conf': 'shipped\n',
    }
    for (const [name, content] of Object.entries(files)) writeFileSync(pathOf(`shop/${name}`), content)
    await asDeployer('deploy', '--yes', '-f', pathOf('shop/compose.yml'))
    await asDeployer('service', 'exec', 'shop_web', 'sh', '-c', 'echo written > /data/row')
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const flags = ['--recovery-file', pathOf('recovery'), '--credentials-file', pathOf('credentials')]
    await manager.runSkepOk(['-H', `unix://${manager.socketPath}`, 'backup', 'setup', pathOf('repository'), ...flags], {
      timeoutMs: 240_000,
    })
    rmSync(pathOf('shop'), { recursive: true })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('gives out one file, and records that', async () => {
    await asDeployer('backup', 'cp', 'shop', 'web:/data/row', pathOf('row'))
    assert.equal(readFileSync(pathOf('row'), 'utf8'), 'written\n')
    await eventually('the audit log has it', async () =>
      /ann.*backup cp +shop web:\/data\/row/.test(await lab.host(1).skep('audit')),
    )
  })

  it('runs on a worker again after all nodes have lost its build and its shipped file', async () => {
    const { Images } = await lab.host(1).getJson<{ Images: { ID: string }[] }>('/skep/v1/stacks/shop/backup/contents')
    assert.equal(Images.length, 2)
    await asDeployer('stack', 'rm', '--detach=false', '--purge', 'shop')
    for (const host of lab.hosts)
      for (const { ID } of Images)
        await eventually(
          'the image is gone',
          async () => {
            await host.trySkep('rmi', '-f', ID)
            return (await host.api('GET', `/images/${ID}/json`)).status === 404
          },
          { timeoutMs: 90_000 },
        )
    await asDeployer('backup', 'restore', 'shop', '--yes')
    assert.equal(
      await asDeployer('service', 'exec', 'shop_web', 'cat', '/app', '/site.conf', '/data/row'),
      'built\nshipped\nwritten',
    )
  })
})
