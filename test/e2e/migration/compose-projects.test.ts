import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { dockerCompose } from '../../compose-check/check.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { rebootingDaemon } from '../../support/hosts/rebooting-hosts.js'
import type { ImageRecipe } from '../../support/images/busybox-image.js'
import { fromCondaForge, skipWithout } from '../../support/skip.js'
import { cutPower, mountDisks, powerOn, syncDisks } from './power.js'
import { followAdvice } from '../../support/advice.js'

const waiting = { timeoutMs: 90_000, everyMs: 200 }
const words = (line: string): string[] => line.split(' ')
const all = ['blog', 'proxy', 'stats']

/** Stores each row in a named volume, in an anonymous one, and in the container's own files. */
const rowsImage: ImageRecipe = {
  name: 'rows:1',
  command: ['httpd', '-f', '-h', '/www'],
  stopSignal: 'SIGKILL',
  volumes: ['/cache'],
  files: {
    '/www/index.html': { content: 'up' },
    '/www/cgi-bin/add': {
      mode: 0o755,
      content: `#!/bin/sh
for file in /data/rows /cache/rows /rows; do echo "$QUERY_STRING" >>$file && sync $file || exit; done
printf 'Content-Type: text/plain\\r\\n\\r\\nstored'
`,
    },
  },
}

const blogFile = (mode: string): string => `
services:
  db:
    image: rows:1
    restart: always
    environment: {MODE: ${mode}}
    volumes: [data:/data]
    configs: [{source: motto, target: /etc/blog/motto, uid: "70"}]
    networks: {default: {ipv4_address: 10.213.7.9}}
    healthcheck: {test: wget -qO- 127.0.0.1, interval: 2s}
    depends_on: {schema: {condition: service_completed_successfully}}
  schema:
    image: rows:1
    command: sh -c 'echo ran >>/data/schema'
    volumes: [data:/data]
  sidecar:
    image: rows:1
    command: sleep 1d
    network_mode: service:db
    restart: unless-stopped
    depends_on: {db: {condition: service_healthy}}
configs: {motto: {content: keep it}}
volumes: {data: {}}
networks: {default: {ipam: {config: [{subnet: 10.213.7.0/24}]}}}
`
const statsFile = `
version: "2.4"
services:
  reader:
    build: .
    command: sleep 1d
    restart: on-failure:3
    cap_drop: [NET_RAW]
    tmpfs: [/scratch]
    ports: ["127.0.0.1:9100:80"]
    volumes: ["rows:/data:ro", "./out:/out"]
volumes: {rows: {external: true, name: blog_data}}
`
const notesFile = `
name: notes
services: {db: {image: "rows:1", volumes: ["data:/data"]}}
volumes: {data: {}}
`

describe('Compose projects and a plain proxy that move from Docker on a host without a swarm', function () {
  this.timeout(400_000)
  let swarms: TwoSwarms
  let skep: LabHost, docker: LabHost
  let composeOne: string
  let env: NodeJS.ProcessEnv
  const stored: string[] = []
  const folderOf = (project: string): string => join(swarms.lab.folder, project)
  const fileOf = (project: string): string => join(folderOf(project), 'compose.yml')
  const inDocker = (line: string): Promise<string> => docker.docker(...words(line))
  const inSkep = (line: string): Promise<string> => skep.skep(...words(line))
  const listRunning = async (side: LabHost): Promise<string[]> =>
    (await side.getJson<{ Names: string[] }[]>('/containers/json')).map(({ Names }) => Names.join()).sort()
  const running = ['/blog-db-1', '/blog-sidecar-1', '/proxy', '/stats_reader_1']

  async function addRow(): Promise<boolean> {
    const row = `row${stored.length}`
    const answer = await swarms.lab.outside.http(`http://${skep.ipv4}:8080/cgi-bin/add?${row}`).catch(() => undefined)
    if (answer?.body === 'stored') stored.push(row)
    return answer?.body === 'stored'
  }

  /** Runs `skep migrate`, and has a row acknowledged after each of its steps that leaves the site up. */
  async function migrateUnderWriter(...args: string[]): Promise<string> {
    const { child, ended } = swarms.startMigrate(args)
    let writes = Promise.resolve(false)
    child.stdout?.on('data', () => (writes = writes.then(addRow)))
    const { code, output } = await ended
    await writes
    assert.equal(code, 0, output)
    return output
  }

  async function checkServedBy(side: LabHost): Promise<void> {
    assert.deepEqual(await listRunning(side), running)
    assert.deepEqual(await listRunning(side === skep ? docker : skep), [])
    await eventually('the site stores a row', addRow, waiting)
    const script = 'for file in /data/rows /cache/rows /rows; do uniq $file | xargs; done'
    const copies = await side.docker('exec', 'blog-db-1', 'sh', '-c', script)
    assert.deepEqual(copies.split('\n'), Array(3).fill(stored.join(' ')))
  }

  async function reboot(): Promise<void> {
    await cutPower(swarms, [1])
    await powerOn(swarms, [1], 'docker')
  }

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    if (!existsSync(dockerCompose)) skipWithout(this, 'docker compose 5', fromCondaForge)
    composeOne = (await findProgram('docker-compose', process.env)) ?? skipWithout(this, 'docker-compose')
    swarms = new TwoSwarms(await Lab.create({ hosts: 1, daemon: rebootingDaemon }))
    ;[skep, docker] = [swarms.lab.host(1), swarms.engine(1).host]
    mountDisks(swarms)
    await swarms.engine(1).start()
    await skep.startDaemon()
    await swarms.loadIntoDocker([rowsImage], [1])
    for (const project of ['blog', 'stats']) mkdirSync(folderOf(project))
    writeFileSync(fileOf('blog'), blogFile('first'))
    writeFileSync(fileOf('stats'), statsFile)
    writeFileSync(join(folderOf('stats'), 'Dockerfile'), 'FROM rows:1\nENV ROLE=reader\n')
    env = { PATH: process.env['PATH'], DOCKER_HOST: `unix://${docker.socketPath}`, DOCKER_BUILDKIT: '0' }
    // Docker 29 refuses the version that Compose 1 derives from the file.
    env['COMPOSE_API_VERSION'] = 'auto'
    await docker.runOk(dockerCompose, ['-f', fileOf('blog'), 'up', '-d'], { env })
    await docker.runOk(composeOne, ['-f', fileOf('stats'), 'up', '-d'], { env })
    await inDocker(
      `run -d --name proxy --restart always --network blog_default -p 8080:80 -v ${docker.socketPath}:/engine.sock rows:1 nc -ll -p 80 -e nc db 80`,
    )
    await checkServedBy(docker)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(swarms.lab, 10)
  })
  after(() => swarms?.close())

  it('refuses what cannot move, before anything changes', async () => {
    await inDocker('run -d --name brief --rm rows:1')
    await inDocker('run -d --name flaky --restart always rows:1 false')
    await inSkep('volume create blog_data')
    const isRestarting = async (): Promise<boolean> => Number(await inDocker('inspect -f {{.RestartCount}} flaky')) > 0
    await eventually('flaky has restarted', isRestarting, waiting)
    const printed = await swarms.migrate(1, 'compose', 'blog', 'brief', 'flaky', 'blog-db-1', 'none')
    for (const obstacle of [
      /blog, proxy, stats share .*blog_data.*: run "skep migrate compose blog proxy stats"/,
      /brief was started with --rm/,
      /in Docker, flaky keeps restarting/,
      /blog-db-1 is a container of the project blog/,
      /no Compose project or container "none"/,
      /skep has a volume blog_data already/,
    ])
      assert.match(printed, obstacle)
    await inDocker('rm -f brief flaky')
    await followAdvice(swarms, printed, 'migrate/plan.ts: volume rm')
    assert.equal(await inSkep('image ls -q'), '')
    assert.match(
      await swarms.migrate(0, 'plan'),
      /^blog, proxy, stats \(move together.*blog-schema-1 \(stopped\).*8080\/tcp/s,
    )
  })

  it('moves them as they run, without their files', async () => {
    const hostname = await inDocker('exec blog-db-1 hostname')
    await inDocker('exec blog-db-1 touch /draft')
    renameSync(fileOf('blog'), `${fileOf('blog')}.gone`)
    assert.match(await migrateUnderWriter('compose', ...all), /Moved blog, proxy, stats to skep after a pause/)
    renameSync(`${fileOf('blog')}.gone`, fileOf('blog'))
    await checkServedBy(skep)
    const script = 'hostname; cat /data/schema; stat -c %u /etc/blog/motto; wget -qO- 10.213.7.9; cat /etc/blog/motto'
    assert.equal(await skep.skep('exec', 'blog-db-1', 'sh', '-c', script), `${hostname}\nran\n70\nupkeep it`)
    assert.equal(await inSkep('exec blog-sidecar-1 wget -qO- 127.0.0.1'), 'up')
    assert.ok((await inSkep('inspect -f {{json(.Mounts)}} proxy')).includes(skep.socketPath))
  })

  it('leaves every container to "compose up", whichever Compose has created it', async () => {
    const before = await inSkep('ps -aq')
    for (const project of ['blog', 'stats']) await inSkep(`compose -f ${fileOf(project)} up -d`)
    assert.equal(await inSkep('ps -aq'), before)
  })

  it('lets a forgotten "docker compose up" fail', async () => {
    await inDocker('network prune -f')
    assert.notEqual((await docker.run(dockerCompose, ['-f', fileOf('blog'), 'up', '-d'], { env })).code, 0)
    assert.notEqual((await docker.run(composeOne, ['-f', fileOf('stats'), 'up', '-d'], { env })).code, 0)
    const { stderr } = await docker.tryDocker(...words('run --rm --network blog_default rows:1 true'))
    assert.match(stderr, /configuration-only network/)
    assert.deepEqual(await listRunning(docker), [])
  })

  it('starts them only in skep after a reboot', async () => {
    syncDisks(swarms)
    await reboot()
    await eventually('skep runs all', async () => (await listRunning(skep)).length === running.length, waiting)
    await checkServedBy(skep)
    assert.notEqual((await docker.tryDocker('start', 'proxy')).code, 0)
  })

  it('returns them with what they have written since, also after Docker has pruned its networks', async () => {
    await inDocker('network prune -f')
    await inSkep('exec blog-db-1 rm /draft')
    const printed = await migrateUnderWriter('back', ...all)
    assert.match(printed, /blog-db-1 has deleted \/draft in skep.*Returned blog, proxy, stats to Docker after a pause/s)
    await checkServedBy(docker)
    const policies = await inDocker('inspect -f {{.HostConfig.RestartPolicy}} blog-db-1 stats_reader_1')
    assert.equal(policies, '{always 0}\n{on-failure 3}')
    assert.equal(await inSkep('ps -aq'), '')
  })

  it('goes on after a power cut in the pause, and applies a file that has changed', async () => {
    syncDisks(swarms)
    const { child, reached, ended } = swarms.startMigrate(['compose', ...all])
    await reached('Copying the last changes')
    child.kill('SIGKILL')
    await ended
    await reboot()
    assert.match(await swarms.migrate(1, 'plan', ...all), /unfinished/)
    const { stdout: report } = await skep.trySkep('doctor')
    assert.match(report, /migration of blog proxy stats was interrupted/)
    await followAdvice(swarms, report, 'hosts/migration.ts: migrate compose')
    await checkServedBy(skep)

    writeFileSync(fileOf('blog'), blogFile('second'))
    await inSkep(`compose -f ${fileOf('blog')} up -d`)
    assert.equal(await skep.skep('exec', 'blog-db-1', 'sh', '-c', 'echo $MODE'), 'second')
    assert.match(await inSkep('exec blog-db-1 cat /cache/rows'), new RegExp(`${stored.at(-1)}$`))
    assert.match(await swarms.migrate(1, 'back', ...all), /blog-db-1 was added or replaced in skep.*--force/)
  })

  it('takes a plain proxy along with the service behind it, and back', async () => {
    await inDocker(`swarm init --advertise-addr ${skep.ipv4}`)
    await inSkep(`swarm init --advertise-addr ${skep.ipv4}`)
    await inDocker('network create -d overlay --attachable front')
    await inDocker(`config create page ${fileOf('blog')}`)
    await inSkep(`config create page ${fileOf('stats')}`)
    await inDocker(
      'service create -d --no-resolve-image --name site --endpoint-mode dnsrr --network front --config page rows:1',
    )
    await inDocker('run -d --name gate --network front -p 8081:80 rows:1 nc -ll -p 80 -e nc site 80')
    const isUp = async (): Promise<boolean> =>
      (await swarms.lab.outside.http(`http://${skep.ipv4}:8081/`)).body === 'up'
    await eventually('the site answers', isUp, waiting)
    const refusal = await swarms.migrate(1, 'stack', 'site')
    assert.match(refusal, /share the network front/)
    await followAdvice(swarms, await swarms.migrate(1, 'stack', 'gate', 'site'), 'objects.ts: config rm')
    await followAdvice(swarms, refusal, 'selection.ts: migrate stack')
    assert.deepEqual(await listRunning(docker), [])
    await eventually('the site answers from skep', isUp, waiting)
    await followAdvice(swarms, await swarms.migrate(1, 'back', 'site'), 'selection.ts: migrate back')
    assert.deepEqual(await listRunning(skep), running)
    await eventually('the site answers from Docker', isUp, waiting)
  })

  it('returns a project that has become a stack, once that is removed', async () => {
    const file = join(swarms.lab.folder, 'notes.yml')
    writeFileSync(file, notesFile)
    await docker.runOk(dockerCompose, ['-f', file, 'up', '-d'], { env })
    await inDocker('run -d --name door --network notes_default -p 8082:80 rows:1 nc -ll -p 80 -e nc db 80')
    const add = (row: string): Promise<unknown> =>
      eventually(
        `the site stores ${row}`,
        async () => (await swarms.lab.outside.http(`http://${skep.ipv4}:8082/cgi-bin/add?${row}`)).body === 'stored',
        waiting,
      )
    await swarms.migrate(0, 'compose', 'door', 'notes')
    await inSkep(`stack deploy --yes -c ${file} notes`)
    await add('stack')
    await inSkep('service scale notes_db=0')
    const refusal = await swarms.migrate(1, 'back', '--force', 'door', 'notes')
    assert.match(refusal, /notes has become a stack.*may fail to remove a network/)
    await assert.rejects(
      followAdvice(swarms, refusal, 'containers/return-plan.ts: stack rm'),
      /notes_default is in use/,
    )
    assert.match(await swarms.migrate(1, 'back', 'door', 'notes'), /notes-db-1 is gone from skep.*--force/)
    await swarms.migrate(0, 'back', '--force', 'door', 'notes')
    await add('docker')
    assert.doesNotMatch(await inSkep('network ls'), /notes_default/)
    for (const path of ['/data/rows', '/cache/rows'])
      assert.equal(await inDocker(`exec notes-db-1 uniq ${path}`), 'stack\ndocker')
  })
})
