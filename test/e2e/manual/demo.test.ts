import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { exec } from '#sys/exec.js'
import { Lab } from '../../lab/lab.js'
import { startDashboard } from '../../support/dashboard/dashboard-process.js'

const root = join(import.meta.dirname, '../../..')
const demo = (...args: string[]) =>
  exec(process.execPath, ['--import', 'tsx', join(root, 'examples/demo/demo.ts'), ...args], { cwd: root })

describe('the demo', function () {
  this.timeout(120_000)
  let name = ''

  after(async () => {
    await demo('down')
    assert.ok(!Lab.names().includes(name), 'the demo is taken down')
  })

  it('shows a swarm of three hosts, an update without a failed request, and a page by https', async () => {
    const { code, stdout, stderr } = await demo('up')
    assert.equal(code, 0, `${stdout}\n${stderr}`)
    assert.match(stdout, /h1\s+Ready\s+Active\s+Leader/)
    assert.doesNotMatch(stdout, /h[23]# skep (load|build)/)
    assert.match(stdout, /web:2 +h3 /)
    assert.equal(stdout.match(/http:\/\/10\.77\.0\.\d:8080\/ +version 1 on /g)?.length, 3)
    for (const from of [
      'from outside by the published port of every host',
      'from a container by the name of the service',
    ]) {
      const [, failed, first, second] =
        new RegExp(`${from}:\\s+\\d+ requests, (\\d+) failed \\(version 1: (\\d+), version 2: (\\d+)\\)`).exec(
          stdout,
        ) ?? []
      assert.ok(Number(first) > 0, `the old version was seen ${from}`)
      assert.ok(Number(second) > 0, `the new version was seen ${from}`)
      assert.equal(failed, '0', from)
    }
    assert.equal(stdout.match(/h\d +https:\/\/hello\.localhost\/ +Hello from skep/g)?.length, 3)

    const [, offeredHost = ''] = /dist\/skep -H (\S+) dashboard\n\nTake it down/.exec(stdout) ?? []
    await using dashboard = await startDashboard(offeredHost)
    assert.equal((await fetch(await dashboard.takeSignInUrl())).status, 200)

    name = /unix:\/\/\S+\/(sklab-[^/]+)\//.exec(stdout)?.[1] ?? ''
    assert.ok(Lab.names().includes(name), 'the demo goes on')
    const again = await demo('up')
    assert.equal(again.code, 1)
    assert.match(again.stderr, /the demo is up already/)
    assert.match(
      (await demo('env', 'h2')).stdout,
      /^unset .*SKEP_HOST SKEP_KEY.*\nexport DOCKER_HOST=unix:\/\/.*h2.*\n$/,
    )
    await demo('down')
  })

  it('takes its hosts down when it is interrupted half-way', async () => {
    const child = spawn(process.execPath, ['--import', 'tsx', join(root, 'examples/demo/demo.ts'), 'up'], {
      cwd: root,
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const ended = once(child, 'exit')
    for await (const chunk of child.stdout.setEncoding('utf8')) {
      name = /unix:\/\/\S+\/(sklab-[^/]+)\//.exec(String(chunk))?.[1] ?? name
      if (String(chunk).includes('swarm init')) child.kill('SIGINT')
    }
    assert.deepEqual(await ended, [130, null])
    assert.ok(!Lab.names().includes(name), 'nothing is left')
    assert.match((await demo('down')).stdout, /the demo is not up/)
  })
})
