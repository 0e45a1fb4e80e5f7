import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { buildFolder } from '../../support/builds/build-folder.js'
import { waitForPages } from '../../support/http/published-page.js'

const stackFile = `
services:
  web:
    build: .
    ports: ["8080:80"]
    deploy: {placement: {constraints: [node.role==worker]}}
`

describe('the main path of images in a swarm', function () {
  this.timeout(240_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async () => {
    lab = await startLab(2)
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await initSwarm(manager)
    await joinSwarm(worker, manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('runs an image that no registry has on another node than the one that built it', async () => {
    const folder = buildFolder(lab.folder, {
      'compose.yml': stackFile,
      Dockerfile: 'FROM busybox\nCOPY index.html /www/\nSTOPSIGNAL SIGKILL\nCMD ["httpd", "-f", "-h", "/www"]\n',
      'index.html': 'built on the manager',
    })
    await manager.skep('stack', 'deploy', '--build', '-c', join(folder, 'compose.yml'), 'shop')
    await waitForPages(lab, worker, /^built on the manager$/)
    const id = await manager.docker('image', 'inspect', '-f', '{{.Id}}', 'shop-web')
    assert.equal(await worker.docker('inspect', '-f', '{{.Image}}', await worker.docker('ps', '-q')), id)
  })
})
