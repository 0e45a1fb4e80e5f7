import { strict as assert } from 'node:assert'
import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ProjectFolder } from '../compose/support.js'
import { FakeDaemon, type Answers } from './support/fake-daemon.js'
import { JumpingClock, runLine } from './support/run-line.js'

const label = (name: string): string => `com.docker.compose.${name}`

/** A container of the project `shop`, as the API lists it. */
function container(service: string, { number = 1, state = 'running', more = {} } = {}) {
  return {
    Id: `${service}${number}`,
    Names: [`/shop-${service}-${number}`],
    State: state,
    Status: state === 'running' ? 'Up 2 minutes (healthy)' : 'Exited (3) 1 minute ago',
    Labels: {
      [label('project')]: 'shop',
      [label('service')]: service,
      [label('container-number')]: String(number),
      [label('config-hash')]: 'old',
      [label('oneoff')]: 'False',
      ...more,
    },
  }
}

describe('skep compose', () => {
  let folder: ProjectFolder
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  async function run(line: string, answers: Answers, { nowMs = Date.parse('2026-01-02T03:04:05Z') } = {}) {
    await using daemon = await FakeDaemon.start(answers)
    const result = await runLine(`compose -f ${join(folder.path, 'compose.yml')} ${line}`, {
      host: daemon.host,
      clock: new JumpingClock(nowMs),
    })
    return { ...result, calls: daemon.calls.map(({ method, path }) => `${method} ${path}`) }
  }

  const empty: Answers = {
    'GET /containers/json': [],
    'GET /networks': [],
    'GET /volumes': { Volumes: [] },
    'POST /containers/create': { Id: 'new' },
    'POST /networks/create': { Id: 'net' },
    'POST /images/create': { status: 'done' },
  }

  it('changes nothing with --dry-run, before the verb or after it', async () => {
    folder.write({
      'compose.yml':
        'services: {web: {image: x, post_start: [{command: y}]}, job: {image: x, depends_on: {web: {condition: service_healthy}}}}',
    })
    for (const line of ['--dry-run up -d', 'up -d --dry-run --wait']) {
      const { code, stderr, calls } = await run(line, empty)
      assert.equal(code, 0, stderr)
      assert.deepEqual([...new Set(calls.filter((call) => !call.startsWith('GET ')))], [])
      assert.match(stderr, /^ DRY-RUN MODE -  Container shop-web-1 Created $/m)
    }
  })

  it('says that it leaves a stack of the same name alone, while the project has containers', async () => {
    folder.write({ 'compose.yml': '{name: shop, services: {web: {image: x}}}' })
    const task = { Id: 'task', State: 'running', Labels: { 'com.docker.stack.namespace': 'shop' } }
    const { stdout, stderr } = await run('ps -q', { 'GET /containers/json': [container('web'), task] })
    assert.equal(stdout, 'web1\n')
    assert.match(stderr, /^WARNING: shop also runs as a stack\. .* shop-web-1/)
  })

  it('pulls an image again when its time has come', async () => {
    const image = { Id: 'sha256:1', Metadata: { LastTagTime: '2026-01-01T00:00:00Z' } }
    const pulls = async (policy: string, nowMs: number): Promise<boolean> => {
      folder.write({ 'compose.yml': `services: {web: {image: x, pull_policy: ${policy}}}` })
      const answers = { ...empty, 'GET /images/x/json': image }
      const { calls } = await run('create', answers, { nowMs })
      return calls.includes('POST /images/create')
    }
    const hoursLater = (hours: number): number => Date.parse('2026-01-01T00:00:00Z') + hours * 3_600_000
    assert.deepEqual(await Promise.all([pulls('daily', hoursLater(23))]), [false])
    assert.deepEqual(await Promise.all([pulls('daily', hoursLater(25))]), [true])
    assert.deepEqual(await Promise.all([pulls('weekly', hoursLater(25))]), [false])
    assert.deepEqual(await Promise.all([pulls('every_1h30m', hoursLater(1))]), [false])
    assert.deepEqual(await Promise.all([pulls('every_1h30m', hoursLater(2))]), [true])
  })

  it('acts on the services of its files only, and names one that neither they nor a container has', async () => {
    folder.write({ 'compose.yml': 'services: {web: {image: x}, old: {image: x, profiles: [p]}}' })
    const answers: Answers = {
      'GET /containers/json': [container('web'), container('other')],
      'POST /containers/web1/stop': null,
    }
    const stopped = await run('stop', answers)
    assert.deepEqual(
      stopped.calls.filter((call) => call.startsWith('POST')),
      ['POST /containers/web1/stop'],
    )
    assert.equal(stopped.stderr, ' Container shop-web-1 Stopping \n Container shop-web-1 Stopped \n')
    const { code, stderr } = await run('stop nobody', answers)
    assert.deepEqual([code, stderr], [1, 'no such service: nobody\n'])
  })

  it('lists containers as JSON with their ports, health and exit code', async () => {
    folder.write({ 'compose.yml': 'services: {web: {image: x}, job: {image: x}}' })
    const web = { ...container('web'), Ports: [{ IP: '0.0.0.0', PrivatePort: 80, PublicPort: 8080, Type: 'tcp' }] }
    const { stdout } = await run('ps -a --format json', {
      'GET /containers/json': [web, container('job', { state: 'exited' })],
    })
    const rows = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>)
    assert.deepEqual(
      rows.map(({ Service, Health, ExitCode, Publishers }) => [Service, Health, ExitCode, Publishers]),
      [
        ['job', '', 3, []],
        ['web', 'healthy', 0, [{ URL: '0.0.0.0', TargetPort: 80, PublishedPort: 8080, Protocol: 'tcp' }]],
      ],
    )
  })

  it('refuses two services with one container name before it makes anything', async () => {
    folder.write({ 'compose.yml': 'services: {a: {image: x, container_name: n}, b: {image: x, container_name: n}}' })
    const { code, stderr, calls } = await run('up -d', empty)
    assert.deepEqual([code, calls.filter((call) => !call.startsWith('GET '))], [1, []])
    assert.match(stderr, /container name "n" is already in use by service a/)
  })

  it('shares the namespace of a container that is there, without its service', async () => {
    folder.write({ 'compose.yml': 'services: {db: {image: x}, web: {image: x, network_mode: "service:db"}}' })
    await using daemon = await FakeDaemon.start({ ...empty, 'GET /containers/json': [container('db')] })
    const { code, stderr } = await runLine(
      `compose -f ${join(folder.path, 'compose.yml')} up --no-deps --no-start web`,
      { host: daemon.host },
    )
    assert.equal(code, 0, stderr)
    const [created] = daemon.calls.filter(({ path }) => path === '/containers/create')
    assert.equal((created!.body as { HostConfig: { NetworkMode: string } }).HostConfig.NetworkMode, 'container:db1')
    const { code: failed, stderr: why } = await run('up --no-deps --no-start web', empty)
    assert.equal(failed, 1)
    assert.match(why, /cannot share network namespace with service db: container missing/)
  })

  it('starts what a program provides, and gives its variables to the services that need it', async () => {
    const program = join(folder.path, 'cloud')
    folder.write({
      'compose.yml': `
services:
  db: {provider: {type: cloud, options: {size: 1}}}
  web: {image: x, depends_on: [db], environment: {REGION: us}}`,
      '.env': 'DOCKER_HOST=unix:///nowhere',
      cloud: `#!/bin/sh
[ "$2" = metadata ] && exit 1
echo "$* at $DOCKER_HOST" >> ${program}.calls
echo '{"type": "get-service-config"}'; read -r config; echo "$config" >> ${program}.calls
echo '{"type": "setenv", "message": "URL=there"}'
echo '{"type": "rawsetenv", "message": "REGION=eu"}'`,
    })
    chmodSync(program, 0o755)
    const environment = { DOCKER_CONFIG: '/nowhere', PATH: `${folder.path}:/usr/bin:/bin` }
    await using daemon = await FakeDaemon.start(empty)
    const file = join(folder.path, 'compose.yml')
    const up = await runLine(`compose -f ${file} up --no-start`, { host: daemon.host, environment })
    assert.equal(up.code, 0, up.stderr)
    assert.match(up.stderr, /provider "db" overrides environment variable "REGION" in service "web"/)
    const created = daemon.calls.filter(({ path }) => path === '/containers/create')
    assert.deepEqual(
      created.map(({ body }) => (body as { Env: string[] }).Env),
      [['REGION=eu', 'DB_URL=there']],
    )
    await runLine(`compose -f ${file} down`, { host: daemon.host, environment })
    const calls = readFileSync(`${program}.calls`, 'utf8').split('\n')
    assert.equal(calls[0], `compose --project-name=shop up --size=1 db at ${daemon.host}`)
    assert.match(calls[1] ?? '', /"type":"cloud"/)
    assert.equal(calls[2], `compose --project-name=shop down --size=1 db at ${daemon.host}`)
  })

  it('completes commands, flags and services for shells', async () => {
    folder.write({ 'compose.yml': 'services: {web: {image: x, env_file: none}, db: {image: x}}' })
    const completed = async (...words: string[]): Promise<string[]> => {
      const line = ['compose', '__complete', '-f', join(folder.path, 'compose.yml'), ...words]
      return (await runLine(line)).stdout.split('\n').map((one) => one.split('\t')[0] ?? '')
    }
    assert.deepEqual(await completed('exec', ''), ['web', 'db', ':4', ''])
    assert.deepEqual(await completed('stop', 'web', ''), ['db', ':4', ''])
    assert.deepEqual(await completed('up', '--no-d'), ['--no-deps', ':4', ''])
    assert.deepEqual(await completed('unp'), ['unpause', ':4', ''])
    assert.deepEqual(await completed('exec', 'web', ''), [':0', ''])
  })

  it('restarts the services that ask for it with the one they depend on', async () => {
    folder.write({ 'compose.yml': 'services: {db: {image: x}, web: {image: x}, cache: {image: x}}' })
    const on = (text: string) => ({ more: { [label('depends_on')]: text } })
    const { calls } = await run('restart db', {
      'GET /containers/json': [
        container('db'),
        container('web', on('db:service_started:true')),
        container('cache', on('db:service_started:false')),
      ],
      'POST /containers/db1/restart': null,
      'POST /containers/web1/restart': null,
    })
    assert.deepEqual(
      calls.filter((call) => call.startsWith('POST')),
      ['POST /containers/db1/restart', 'POST /containers/web1/restart'],
    )
  })

  it('restarts a service once the one that it needs is healthy', async () => {
    folder.write({
      'compose.yml':
        'services: {db: {image: x}, web: {image: x, depends_on: {db: {condition: service_healthy, restart: true}}}}',
    })
    const { stderr } = await run('restart', {
      'GET /containers/json': [
        container('db'),
        container('web', { more: { [label('depends_on')]: 'db:service_healthy:true' } }),
      ],
      'GET /containers/db1/json': { State: { Status: 'running', Health: { Status: 'healthy' } } },
      'GET /events': null,
      'POST /containers/db1/restart': null,
      'POST /containers/web1/restart': null,
    })
    assert.match(
      stderr,
      /db-1 Started \n Container shop-db-1 Waiting \n Container shop-db-1 Healthy \n .*web-1 Restarting/,
    )
  })

  it("warns of a value that a dollar sign cuts short in a hook's env file", async () => {
    folder.write({
      'compose.yml': 'services:\n  web: {image: web, pre_start: [{command: migrate, env_file: hook.env}]}\n',
      'hook.env': 'A=my$hunter2\n',
    })
    const { stderr } = await run('up -d', empty)
    assert.match(stderr, /^WARNING: A in .*hook\.env loses /m)
  })

  it('warns once of each value that a dollar sign cuts short, in any env file', async () => {
    folder.write({
      'compose.yml': 'include: [db/db.yml]\nservices:\n  web: {image: web, env_file: [web.env, web.env]}\n',
      'db/db.yml': 'services:\n  db: {image: db}\n',
      '.env': 'A=my$hunter2\n',
      'db/.env': 'B=my$hunter2\n',
      'web.env': 'C=my$hunter2\n',
    })
    const { stderr } = await run('config', {})
    assert.deepEqual(stderr.match(/(?<=^WARNING: )\w(?= in .* loses )/gm), ['A', 'B', 'C'])
    assert.doesNotMatch(stderr, /hunter2/)
  })
})
