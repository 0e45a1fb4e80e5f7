import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { exec, execOk } from '#sys/exec.js'
import { excerptDemo } from '../../../examples/demo/excerpt.js'
import { Lab } from '../../lab/lab.js'
import { skipWithoutApplicationImages } from '../../support/images/application-images.js'

const root = join(import.meta.dirname, '../../..')
const demo = (...args: string[]) =>
  exec(process.execPath, ['--import', 'tsx', join(root, 'examples/demo/demo.ts'), ...args], { cwd: root })

describe('the demo', function () {
  this.timeout(600_000)
  let name = ''

  before(function () {
    skipWithoutApplicationImages(this)
  })
  after(async () => {
    await demo('down')
    assert.ok(!Lab.names().includes(name), 'the demo is taken down')
  })

  it('deploys the shop, restores a backup, survives a broken version, undoes a mistake and adds a host', async () => {
    const { code, stdout, stderr } = await demo('up')
    assert.equal(code, 0, `${stdout}\n${stderr}`)
    // The excerpt has the outcome of each step before the last, and throws if one is missing.
    assert.equal(excerptDemo(stdout).at(-1), '✔ The orders are back: honey and wax.')
    assert.match(stdout, /^✔ h2 serves https:\/\/shop\.localhost too/m)

    const connect = (await demo('env')).stdout
    assert.match(connect, /^export DOCKER_HOST=unix:\/\/.*\/h1\//m)
    const history = await execOk('sh', ['-c', `${connect}dist/skep stack history shop`], { cwd: root })
    assert.match(history, /^2 .* failed /m)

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
      if (String(chunk).includes('h1# skep swarm init')) child.kill('SIGINT')
    }
    assert.deepEqual(await ended, [130, null])
    assert.ok(!Lab.names().includes(name), 'nothing is left')
    assert.match((await demo('down')).stdout, /the demo is not up/)
  })
})
