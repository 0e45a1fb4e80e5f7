import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { containerIds, converged, initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { waitForPages } from '../../support/http/published-page.js'

const stackFile = (image: string): string => `
services:
  web:
    image: ${image}
    ports: ["8080:80"]
    secrets: [password]
    deploy:
      replicas: 2
      update_config: {order: start-first, monitor: 100ms}
  report:
    image: busybox
    command: cat /run/secrets/password
    secrets: [password]
    deploy:
      mode: replicated-job
      labels: {skep.schedule: "off"}
secrets:
  password: {file: ./password}
`

describe('the main path of stacks and services', function () {
  this.bail(true)
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost

  before(async () => {
    lab = await startLab(1)
    manager = lab.host(1)
    await initSwarm(manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  async function deploy(image: string): Promise<void> {
    const file = join(lab.folder, 'compose.yml')
    writeFileSync(file, stackFile(image))
    await manager.skep('stack', 'deploy', '--detach=false', '--resolve-image=never', '-c', file, 'shop')
  }

  async function assertServes(image: string, page: RegExp): Promise<void> {
    const images = (await converged(manager, 'shop_web', 2)).map(({ Spec }) => Spec.ContainerSpec.Image)
    assert.deepEqual(images, [image, image])
    await waitForPages(lab, manager, page, 2)
  }

  it('deploys a stack whose replicas answer on a published port', async () => {
    writeFileSync(join(lab.folder, 'password'), 'correct horse\n')
    await deploy('web:1')
    await assertServes('web:1', /^version 1 /)
  })

  it('gives the tasks their secret', async () => {
    assert.equal(await manager.skep('service', 'exec', 'shop_web', 'cat', '/run/secrets/password'), 'correct horse')
  })

  it('gathers the logs of all tasks', async () => {
    await eventually('both tasks have logged their start', async () => {
      const logs = await manager.skep('service', 'logs', 'shop_web')
      return [1, 2].every((slot) => new RegExp(`^shop_web\\.${slot}\\..*serving version 1`, 'm').test(logs))
    })
  })

  it('runs a job on request, and passes on its output', async () => {
    assert.equal(await manager.skep('service', 'run', 'shop_report'), 'correct horse')
  })

  it('rolls out a new image', async () => {
    await deploy('web:2')
    await assertServes('web:2', /^version 2 /)
  })

  it('rolls back to the earlier revision', async () => {
    await manager.skep('stack', 'rollback', '--detach=false', 'shop')
    await assertServes('web:1', /^version 1 /)
  })

  it('removes the stack, and closes its port', async () => {
    await manager.skep('stack', 'rm', '--detach=false', 'shop')
    await eventually('no container is left', async () => (await containerIds(manager, { all: true })).length === 0)
    await eventually('the port is closed', () =>
      assert.rejects(lab.outside.http(`http://${manager.ipv4}:8080/`), /ECONNREFUSED/).then(() => true),
    )
  })
})
