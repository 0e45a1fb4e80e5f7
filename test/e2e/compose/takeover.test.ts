import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy } from '../../support/http/http-lab.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('a stack that replaces a project', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let containers: string
  let networks: string

  const pathOf = (name: string): string => join(host.folder, 'blog', name)
  const deployWords = (): string[] => ['stack', 'deploy', '-c', pathOf('compose.yml'), 'blog']
  const deploy = (...flags: string[]): Promise<Outcome> => host.trySkep(...deployWords(), ...flags)
  const compose = (...words: string[]): Promise<Outcome> =>
    host.trySkep('compose', '-f', pathOf('compose.yml'), ...words)
  const describeNetworks = (): Promise<string> =>
    host.skep('network', 'inspect', '-f', '{{.Driver}} {{json .IPAM.Config}} {{json .Labels}}', 'edge', 'blog_default')
  const listProject = (): Promise<string> =>
    host.skep('ps', '--filter', 'label=com.docker.compose.oneoff', '--format', '{{.Names}} {{.ID}}')

  function writeFile({
    beforeWeb = 'true',
    check = 'wget -qO- localhost/named/starts',
    bind = './files',
    db = 'blog-db-1',
    webMonitor = '2s',
  } = {}): void {
    const common = (monitor: string): string => `stop_signal: SIGKILL, deploy: {update_config: {monitor: ${monitor}}}`
    writeFileSync(
      pathOf('compose.yml'),
      `
services:
  db: {
    build: {context: ., dockerfile_inline: "FROM busybox\\nVOLUME /image"},
    command: [sh, -c, 'for d in /named /image /unnamed /files; do hostname >>$$d/starts; done; exec httpd -f -h /'],
    healthcheck: {test: "${check}", interval: 300ms, retries: 9000},
    volumes: ["data:/named", /unnamed, "${bind}:/files"], restart: always, ${common('2s')}}
  web: {
    image: busybox,
    command: [sh, -c, 'wget -qO- ${db}/named/starts >/index.html && ${beforeWeb} && exec httpd -f -h /'],
    depends_on: {db: {condition: service_healthy}},
    ports: ["8081:80"], networks: [default, edge], restart: "no", ${common(webMonitor)}}
networks: {edge: {external: true}}
volumes: {data: {}}
`,
    )
  }

  /** Like nginx, the proxy resolves its backend only when it starts. */
  const proxy = `ip=$(ping -c1 -W1 web | sed -n '1s/.*(\\(.*\\)).*/\\1/p'); exec nc -ll -p 80 -e nc $ip 80`
  const assertServed = async (): Promise<void> => {
    for (const port of [8080, 8081])
      await eventually(
        `port ${port} answers`,
        async () => (await lab.outside.http(`http://${host.ipv4}:${port}/`)).status === 200,
      )
  }
  const assertProjectIsBack = async (): Promise<void> => {
    await eventually('the same containers run', async () => (await listProject()) === containers)
    assert.equal(await host.skep('service', 'ls', '-q'), '')
    assert.equal(await describeNetworks(), networks)
    await assertServed()
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    mkdirSync(pathOf('files'), { recursive: true })
    writeFile()
    await host.skep('network', 'create', 'edge')
    const { code, stderr } = await compose('up', '-d', '--wait')
    assert.equal(code, 0, stderr)
    await host.skep(
      ...'run -d --name proxy --restart always --stop-signal KILL --network edge -p 8080:80 busybox sh -c'.split(' '),
      proxy,
    )
    ;[containers, networks] = [await listProject(), await describeNetworks()]
    await assertServed()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('says in its plan what differs, and refuses what would leave data behind', async () => {
    const { code, stdout } = await deploy('--plan')
    assert.equal(code, 2, stdout)
    assert.match(stdout, /replaces the project blog[^]*anonymous volume at \/image[^]*edge becomes an overlay.*proxy/)
    assert.match(stdout, /^db: new \(restarts 1 task; /m)
    assert.match(stdout, /^note: no backup protects \S+\/blog\/files, .*"skep backup setup"$/m)
    assert.doesNotMatch(stdout, /warning:/)
    writeFile({ bind: './other' })
    assert.match((await deploy()).stderr, /blog-db-1 has its data at \/files in .*\/blog\/files[^]*Nothing was changed/)
    assert.equal(await listProject(), containers)
  })

  it("keeps another service's tasks off the project's data", async () => {
    const mount = `type=bind,src=${pathOf('files')},dst=/files`
    const labels = ['--label', '--container-label'].flatMap((flag) => [flag, 'com.docker.stack.namespace=blog'])
    const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'blog_db', '--mount', mount, ...labels]
    const { stderr } = await host.trySkep(...create, 'busybox', 'touch', '/files/second')
    assert.match(
      stderr,
      /blog_db on \S+: its tasks do not start: the container blog-db-1 of the project blog writes to/,
    )
    await eventually('its task is refused', async () =>
      (await host.skep('service', 'ps', '--no-trunc', 'blog_db')).includes('a second writer would damage'),
    )
    await host.skep('service', 'rm', 'blog_db')
    assert.throws(() => readFileSync(pathOf('files/second')))
  })

  it('starts the project again if the stack fails', async () => {
    // The failure has to count, however long the request before it takes.
    writeFile({ beforeWeb: 'exit 3', webMonitor: '1h' })
    const { code, stderr } = await deploy()
    assert.equal(code, 1, stderr)
    assert.match(
      stderr,
      /exited with code 3\. It is not restarted\.\nIts log is empty\.\nThe stack was removed, and the project blog runs as before/,
    )
    assert.equal(await listProject(), containers)
    await assertProjectIsBack()
  })

  for (const victim of ['the command', 'skepd'])
    it(`starts the project again if ${victim} is killed`, async () => {
      writeFile({ check: 'false' })
      const child = host.spawn(process.execPath, [
        join(programsFolder, 'skep'),
        '-H',
        `unix://${host.socketPath}`,
        ...deployWords(),
      ])
      const closed = once(child, 'close')
      await eventually(
        'a task has the data',
        async () => (await host.skep('ps', '-q', '--filter', 'name=blog_db')) !== '',
      )
      if (victim === 'skepd') await host.kill9()
      child.kill('SIGKILL')
      await closed
      if (victim === 'skepd') await host.startDaemon()
      await assertProjectIsBack()
    })

  it('takes its place on the same data, and keeps that data in later deployments', async () => {
    writeFile()
    const { code, stdout, stderr } = await deploy()
    assert.equal(code, 0, `${stdout}${stderr}`)
    await assertServed()
    assert.equal(await host.skep('ps', '-aq', '--filter', 'label=com.docker.compose.oneoff'), '')
    const task = await host.skep('ps', '-q', '--filter', 'name=blog_db')
    const starts = readFileSync(pathOf('files/starts'), 'utf8').trim()
    assert.ok(starts.split('\n').length > 4, starts)
    for (const path of ['/named', '/image', '/unnamed'])
      assert.equal(await host.skep('exec', task, 'cat', `${path}/starts`), starts)
    const owned = await host.skep('volume', 'ls', '-q', '--filter', 'label=com.docker.stack.namespace=blog')
    assert.equal(owned.split('\n').length, 3, owned)
    assert.equal(await host.skep('volume', 'ls', '-q', '--filter', 'label=com.docker.volume.anonymous'), '')
    const again = await deploy('--plan')
    assert.equal(again.stdout, 'Nothing to do.\n')
  })

  it('finds the anonymous volumes again after the stack was removed', async () => {
    await host.skep('stack', 'rm', '--detach=false', 'blog')
    await eventually('its network is gone', async () => !(await host.skep('network', 'ls')).includes('blog_default'))
    writeFile({ db: 'db' })
    const { code, stderr } = await deploy('--detach=false')
    assert.equal(code, 0, stderr)
    const task = await host.skep('ps', '-q', '--filter', 'name=blog_db')
    for (const path of ['/image', '/unnamed'])
      assert.equal(
        await host.skep('exec', task, 'cat', `${path}/starts`),
        readFileSync(pathOf('files/starts'), 'utf8').trim(),
      )
  })

  it('keeps the project from starting beside the stack', async () => {
    const { code, stderr } = await compose('up', '-d')
    assert.equal(code, 1)
    assert.match(stderr, /^blog runs as a stack/m)
    // Docker's client returns only when the refused container has been removed.
    const labels = ['project=blog', 'service=db', 'oneoff=False'].flatMap((label) => [
      '-l',
      `com.docker.compose.${label}`,
    ])
    const copy = await host.tryDocker('run', '--rm', '-v', 'blog_data:/named', ...labels, 'busybox', 'true')
    assert.match(copy.stderr, /a second writer would damage/)
    assert.equal(await host.skep('ps', '-aq', '--filter', 'label=com.docker.compose.oneoff'), '')
  })

  it("gives the project's port 80 to the routes that have waited for it, and judges the stack after that", async () => {
    const fileOf = (name: string, more: object): string => {
      const file = join(host.folder, name, 'compose.yml')
      const command = ['sh', '-c', `echo ${name} >/index.html; exec httpd -f -h /`]
      mkdirSync(join(host.folder, name), { recursive: true })
      writeFileSync(file, JSON.stringify({ services: { web: quickService({ command, ...more }) } }))
      return file
    }
    const deployWithRoute = (name: string): Promise<Outcome> =>
      host.trySkep('deploy', '-f', fileOf(name, { 'x-http': `${name}.test=80 https=off` }))
    await host.skep('compose', '-f', fileOf('chat', { ports: ['80:80'] }), 'up', '-d')
    const waiting = await deployWithRoute('wiki')
    assert.match(waiting.stderr, /port 80 is in use by the container chat-web-1/)
    const { code, stdout, stderr } = await deployWithRoute('chat')
    assert.equal(code, 0, stdout + stderr)
    assert.match(stdout, /has replaced the project[^]*its site answers/)
    assert.doesNotMatch(stderr, /chat-web-1, which had it/)
    for (const name of ['chat', 'wiki'])
      assert.equal((await askProxy(lab, host, `http://${name}.test/`)).body.trim(), name)
  })
})
