import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { printLogs, startLab } from '../../lab/swarm.js'

describe('the main path of skep compose', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const file = (): string => join(host.folder, 'shop/compose.yml')
  const skepCompose = (...words: string[]): Promise<Outcome> =>
    host.trySkep('compose', '-f', file(), '--env-file', join(host.folder, 'shop/shop.env'), ...words)
  const done = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await skepCompose(...words)
    assert.equal(code, 0, `skep compose ${words.join(' ')}\n${stdout}${stderr}`)
    return stdout
  }
  const shop = (greeting: string): string => `
services:
  db:
    build: {context: ., dockerfile_inline: "FROM busybox\\nRUN echo made > /made"}
    command: sh -c 'sleep 0.3; touch /tmp/ready; exec sleep 1000'
    healthcheck: {test: test -f /tmp/ready, interval: 200ms, retries: 100}
    stop_signal: SIGKILL
    volumes: [/kept]
  web:
    image: busybox
    command: sh -c 'cat /run/secrets/token /etc/app; echo ${greeting}; exec sleep 1000'
    stop_signal: SIGKILL
    depends_on: {db: {condition: service_healthy, restart: true}}
    secrets: [token]
    configs: [{source: app, target: /etc/app}]
    pre_start: [{command: sh -c 'echo first >&2'}]
    post_start: [{command: touch /started}]
  job: {image: busybox, command: sh -c 'echo worked; exit 3', profiles: [jobs], network_mode: none}
secrets: {token: {environment: TOKEN}}
configs: {app: {content: "a config, "}}
`
  before(() => {
    mkdirSync(join(host.folder, 'shop'))
    writeFileSync(file(), shop('one'))
    writeFileSync(join(host.folder, 'shop/shop.env'), 'TOKEN="a secret, "')
  })

  it('starts services in the order of their dependencies, and changes only what changed', async () => {
    assert.match((await skepCompose('up', '-d', '--wait')).stderr, /^first$/m)
    await done('exec', '-T', 'web', 'test', '-e', '/started')
    assert.equal(await done('logs', 'web'), 'web-1  | a secret, a config, one\n')
    assert.equal(await done('exec', '-T', 'db', 'sh', '-c', 'echo data > /kept/file; cat /made'), 'made\n')
    const [db, web] = [await done('ps', '-q', 'db'), await done('ps', '-q', 'web')]
    writeFileSync(file(), shop('two'))
    await done('up', '-d', '--scale', 'web=2')
    assert.equal(await done('ps', '-q', 'db'), db)
    assert.ok(!(await done('ps', '-q', 'web')).includes(web.trim()))
    assert.equal(await done('ps', '--format', '{{.Name}}'), 'shop-db-1\nshop-web-1\nshop-web-2\n')
    // The new container of db gets the old one's volume, and web starts again after it.
    writeFileSync(file(), shop('two').replace('[/kept]', '[/kept]\n    labels: {changed: "yes"}'))
    const webs = await done('ps', '-q', 'web')
    const { stderr } = await skepCompose('up', '-d', '--scale', 'web=2')
    assert.match(stderr, /shop-web-1 Stopped[^]*shop-db-1 Recreated[^]*shop-db-1 Healthy[^]*shop-web-1 Started/)
    assert.equal(await done('ps', '-q', 'web'), webs)
    await done('up', '-d', '--force-recreate', 'db')
    assert.equal(await done('exec', '-T', 'db', 'cat', '/kept/file'), 'data\n')
  })

  it('writes all of a long answer to a reader that comes late', async () => {
    const long = join(host.folder, 'shop/long.yml')
    writeFileSync(long, `x-long: ${'x'.repeat(200_000)}\nservices: {}\n`)
    const line = `${process.execPath} dist/skep compose -f ${long} config | (sleep 0.3; wc -c)`
    assert.ok(Number((await host.runOk('sh', ['-c', line])).trim()) > 200_000)
  })

  it('shows the output of what it starts, and returns its exit code', async () => {
    const { code, stdout } = await skepCompose('up', '--exit-code-from', 'job', 'job')
    assert.deepEqual([code, stdout], [3, 'Attaching to job-1\njob-1  | worked\njob-1 exited with code 3\n'])
    assert.equal((await skepCompose('run', '--rm', '--no-deps', '-T', 'web', 'sh', '-c', 'exit 4')).code, 4)
  })

  it('leaves nothing behind but the anonymous volume that a container inherited', async () => {
    await done('--profile', 'jobs', 'down', '-v', '--rmi', 'local', '--remove-orphans')
    assert.equal(await host.docker('ps', '-aq'), '')
    assert.match(await host.docker('volume', 'ls', '-q'), /^[0-9a-f]{64}$/)
    assert.equal(await host.docker('network', 'ls', '-q', '--filter', 'type=custom'), '')
    assert.equal((await skepCompose('down')).stderr, 'Warning: No resource found to remove for project "shop".\n')
  })
})
