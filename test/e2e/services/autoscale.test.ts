import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import { raiseAndLowerLoad } from '../../support/http/rising-load.js'

const slowMs = 120_000

describe('automatic scaling', function () {
  this.timeout(600_000)
  let lab: Lab
  let directory: string
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skep-autoscale-'))
    lab = await startSwarm({ hosts: 2, managers: 1 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    rmSync(directory, { recursive: true })
    await lab.close()
  })

  it('follows requests that rise and fall, and loses none', async () => {
    // A third of the peak is enough for all replicas, so a busy machine need not keep the pace.
    const rates = { targetForTask: 3, calm: 4, peak: 96 }
    assert.deepEqual((await raiseAndLowerLoad(lab, rates)).failures, [])
    const shown = await lab.host(1).skep('service', 'inspect', '--pretty', 'elastic')
    assert.match(shown, /scaled from 2 to \d+: requests are at [^]* to 2: no more were needed for 5s/)
    await lab.host(1).skep('service', 'rm', 'elastic')
  })

  it("follows the CPU, and keeps its replicas through docker's stack deploy and service scale", async () => {
    const manager = lab.host(1)
    const stack = JSON.stringify({
      version: '3.8',
      services: {
        work: {
          image: 'busybox',
          command: ['sh', '-c', 'while :; do [ -e /load/busy ] || sleep 1; done'],
          stop_signal: 'SIGKILL',
          volumes: [`${directory}:/load:ro`],
          deploy: {
            labels: { 'skep.autoscale': 'max=4,cpu=60%,down-after=5s' },
            resources: { limits: { cpus: '0.05' } },
          },
        },
      },
    })
    const docker = (line: string): Promise<string> =>
      manager.runOk('sh', ['-c', `docker -H unix://${manager.socketPath} ${line} 2>&1`], { input: stack })
    const deploy = 'stack deploy --resolve-image never -c - shop'
    const runningIds = async (): Promise<string[]> =>
      (await converged(manager, 'shop_work', 4, slowMs)).map(({ ID }) => ID).sort()
    await docker(deploy)
    writeFileSync(join(directory, 'busy'), '')
    const ids = await runningIds()
    await docker(deploy)
    assert.match(await docker('service scale shop_work=2'), /shop_work has 4 replicas, not 2: it scales automatically/)
    assert.deepEqual(await runningIds(), ids)
    rmSync(join(directory, 'busy'))
    await converged(manager, 'shop_work', 1, slowMs)
  })
})
