import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'

describe("the restore of a stack of Docker's client", function () {
  this.timeout(300_000)
  let lab: Lab

  before(async () => (lab = await startSwarm({ hosts: 1, managers: 1 })))
  after(() => lab?.close())

  it('fails while a port stays closed that has answered in the restored version', async () => {
    const host = lab.host(1)
    const [file, permit] = [join(host.folder, 'stack.yml'), join(host.folder, 'permit')]
    const deploy = async (script: string, revision: number, outcome: RegExp): Promise<void> => {
      const web = {
        image: 'busybox',
        command: ['sh', '-c', `date >>/data/starts; ${script}`],
        stop_signal: 'SIGKILL',
        ports: ['6000:6000'],
        volumes: ['data:/data', `${permit}:/permit:ro`],
        deploy: { update_config: { monitor: '2s' } },
      }
      writeFileSync(file, JSON.stringify({ version: '3.8', services: { web }, volumes: { data: {} } }))
      await host.docker('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop')
      const read = (): Promise<string> => host.skep('stack', 'history', 'shop', String(revision))
      await eventually(`revision ${revision} has a verdict`, async () => outcome.test(await read()), {
        timeoutMs: 100_000,
      })
    }
    writeFileSync(permit, 'yes')
    await deploy(
      'grep -q yes /permit || exec sleep 1d; exec httpd -f -p 6000',
      1,
      /Proof: +started, and its site answers/,
    )
    await deploy('exit 1', 2, /Outcome: +failed/)
    writeFileSync(permit, 'no')
    const restore = await host.trySkep('restore', 'shop', '--at', 'before-2', '--yes')
    assert.equal(restore.code, 1, restore.stdout + restore.stderr)
    const status = await host.trySkep('status', 'shop')
    assert.match(status.stdout, /6000\/tcp +NO ANSWER/)
    assert.match(status.stdout, /\s1\sproblem,/)
  })
})
