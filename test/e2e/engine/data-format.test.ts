import { strict as assert } from 'node:assert'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { startLab, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { earlierCommand, earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { skipBecause } from '../../support/skip.js'
import { ask, loadNetworkImages } from '../networks/network-support.js'

const needsHistory = 'the earlier releases need the git history: git fetch --unshallow'

describe('the data directory of a host that skips releases, with a running container', function () {
  this.timeout(600_000)
  let lab: Lab | undefined
  let host: LabHost
  let marker: string
  let running: string
  const describeContainer = (): Promise<string> =>
    host.docker(
      'inspect',
      '-f',
      '{{.State.Status}} {{.State.Pid}} {{.State.StartedAt}} {{json .HostConfig.Memory}}',
      'db',
    )

  before(async function () {
    if (!isInHistory('0.1.0')) skipBecause(this, needsHistory)
    lab = await startLab(1, [], { daemon: await earlierDaemon('0.1.0') })
    host = lab.host(1)
    marker = join(host.dataRoot, 'format.json')
    await host.docker('run', '-d', '--name', 'db', '-m', '64m', '-p', '8080:80', 'busybox', 'sleep', '1000')
    running = await describeContainer()
  })
  after(() => lab?.close())

  it('is converted at the first start', async () => {
    assert.equal(existsSync(marker), false)
    await host.upgrade()
    assert.match(readFileSync(host.logPath, 'utf8'), /converted the data directory/)
    assert.match(readFileSync(marker, 'utf8'), /"format":7/)
    assert.equal(await describeContainer(), running)
  })

  it('then serves 0.6.0, and this release again', async () => {
    await host.downgrade(await earlierDaemon('0.6.0'))
    assert.equal(await describeContainer(), running)
    await host.docker('restart', '-t', '0', 'db')
    running = await describeContainer()
    await host.upgrade()
    assert.equal(await describeContainer(), running)
    assert.match(await host.docker('port', 'db', '80'), /^0\.0\.0\.0:8080/)
  })

  it('is refused unchanged if it has a later format, and the container keeps running', async () => {
    await host.stop()
    const own = readFileSync(marker)
    writeFileSync(marker, '{"format":8,"release":"0.8.0"}\n')
    const listFiles = (): Promise<string> =>
      host.runOk('find', [host.dataRoot, '-maxdepth', '2', '-printf', '%p %s %T@ %C@\n'])
    const files = await listFiles()
    await assert.rejects(
      host.startDaemon(),
      /exit code 1[^]*has format 8, .* up to 7\. .* Install skep 0\.8\.0 or later/,
    )
    assert.equal(await listFiles(), files)
    writeFileSync(marker, own)
    await host.startDaemon()
    assert.equal(await describeContainer(), running)
  })
})

describe("a task's private port, while its worker goes back and forth between 0.6.0 and this release", function () {
  this.timeout(600_000)
  let lab: Lab | undefined
  after(() => lab?.close())

  it('stays open to its clients alone, whichever release has stored it', async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, needsHistory)
    const previous = await earlierDaemon('0.6.0')
    lab = await startSwarm({ hosts: 2, managers: 1, daemon: previous })
    const [manager, worker, { outside }] = [lab.host(1), lab.host(2), lab]
    await loadNetworkImages(lab)
    const file = join(lab.folder, 'db.yml')
    const web = {
      image: 'asked:1',
      stop_grace_period: '0s',
      deploy: { placement: { constraints: ['node.role==worker'] } },
      ports: [
        { published: 8080, target: 80, mode: 'host' },
        { published: 9001, target: 80, mode: 'host', allow: [outside.ipv4] },
      ],
    }
    writeFileSync(file, JSON.stringify({ services: { web } }))
    const [, ...command] = await earlierCommand('0.6.0')
    await manager.runOk(process.execPath, [
      ...command,
      '-H',
      `unix://${manager.socketPath}`,
      'stack',
      'deploy',
      '--resolve-image=never',
      '--detach=false',
      '-c',
      file,
      'db',
    ])

    const answers = async (netns: string, port: number): Promise<boolean> =>
      (await ask(netns, worker.ipv4, port, undefined, 500)).includes('asked by')
    const assertPrivate = async (): Promise<void> => {
      await allWell(manager, 60_000)
      await eventually('the allowed client gets an answer', () => answers(outside.netns, 9001))
      assert.deepEqual([await answers(manager.netns, 8080), await answers(manager.netns, 9001)], [true, false])
    }
    for (const change of [() => worker.upgrade(), () => worker.downgrade(previous)]) {
      await change()
      await assertPrivate()
      await manager.docker('service', 'update', '--force', '--detach=false', 'db_web')
    }
    await worker.upgrade()
    await assertPrivate()
  })
})
