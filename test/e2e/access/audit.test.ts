import { strict as assert } from 'node:assert'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { timelineEntryOf } from '#dashboard/server/timeline-entry.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { ProblemsJson } from '#model/monitoring/problem-json.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser, type LabUser } from '../../support/hosts/lab-users.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'

const secret = 'not-for-the-record'
const stackFile = (more = ''): string => `services:
  web:
    image: web:1
    stop_grace_period: 1s
    environment: {PASSWORD: ${secret}}
    deploy: {placement: {constraints: [node.role==worker]}}
    ${more}
`

describe('the record of who did what, on two managers and a worker', function () {
  this.timeout(240_000)
  let lab: Lab
  let first: LabHost
  let second: LabHost
  let worker: LabHost
  let ci: LabUser
  let ada: LabUser

  /** From another machine, through the manager that does not lead at first. */
  async function runAs(user: LabUser, command: string, code = 0, input = ''): Promise<Outcome> {
    const outcome = await lab.outside.runSkep(command.split(' '), { env: user.env(second), input })
    assert.equal(outcome.code, code, `${command}: ${outcome.stderr}`)
    return outcome
  }

  /** Leaves out the plan that the command line asks for after a refused deployment. */
  async function readAudit(...flags: string[]): Promise<string[]> {
    const format = '{{.Node}} {{.User}} {{.From}} {{.Action}} {{.Object}} {{.Result}}'
    const text = await eventually('all nodes answer', () => first.skep('audit', '--format', format, ...flags))
    return text
      .replaceAll(lab.outside.ipv4, 'outside')
      .replaceAll(/\.1\.\w{25}/g, '.1')
      .split('\n')
      .filter((line) => !line.includes(' stack plan '))
  }

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 2 })
    ;[first, second, worker] = [lab.host(1), lab.host(2), lab.host(3)]
    ci = await addLabUser(first, 'ci', 'deployer', ['shop'])
    ada = await addLabUser(first, 'ada', 'admin')
    await first.skep('stack', 'grant', 'shop', '--image', 'web')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(() => lab?.close())

  it("has a deployer's changes, refusals, exec and cp once each, and none of its reading", async () => {
    const deploy = 'stack deploy --detach --resolve-image=never -c - shop'
    await runAs(ci, deploy, 0, stackFile())
    await converged(first, 'shop_web', 1)
    await runAs(ci, deploy, 1, stackFile('volumes: ["/etc:/host"]'))
    await runAs(ci, 'service inspect shop_web')
    await runAs(ci, `exec -e TOKEN=${secret} shop_web.1 echo ${secret}`)
    await runAs(ci, 'cp shop_web.1:/etc/hostname -')
    await runAs(ci, 'node update --availability=pause h3', 1)
    assert.match((await runAs(ci, 'audit', 1)).stderr, /needs the role admin/)
    const ofStack = [
      'h2 ci outside stack deploy shop ok',
      'h2 ci outside stack deploy shop refused',
      'h2 ci outside container exec shop_web.1 ok',
      'h2 ci outside container cp from shop_web.1:/etc/hostname ok',
    ]
    assert.deepEqual(await readAudit('--stack=shop'), ['h1 socket socket stack grant shop ok', ...ofStack])
    assert.deepEqual((await readAudit('--user=ci')).slice(-6), [
      ...ofStack,
      'h2 ci outside node update h3 refused',
      'h2 ci outside audit inspect  refused',
    ])
    assert.equal(await first.skep('stack', 'history', '--format={{.By}}', 'shop'), 'ci')
  })

  it("has a worker's socket, the user behind --node, and builds that fail after their status", async () => {
    const since = new Date().toISOString()
    const context = join(lab.folder, 'context')
    mkdirSync(context)
    writeFileSync(join(context, 'Dockerfile'), `FROM busybox\nRUN false ${secret}\n`)
    await worker.docker('volume', 'create', 'scratch')
    await runAs(ada, '--node h3 volume rm scratch')
    await runAs(ada, `build --build-arg TOKEN=${secret} -t by-skep ${context}`, 1)
    await worker.tryDocker('build', '-t', 'by-docker', context)
    assert.deepEqual(await readAudit('--since', since), [
      'h3 socket socket volume create scratch ok',
      'h3 ada outside volume rm scratch ok',
      'h2 ada outside image build by-skep failed',
      'h3 socket socket image build by-docker failed',
    ])
  })

  it('names the user in the timeline', async () => {
    await runAs(ada, 'node update --label-add zone=a h3')
    await runAs(ada, 'swarm update --task-history-limit 3')
    await runAs(ada, 'swarm join-token --rotate worker')
    for (const kind of ['secret', 'config']) await runAs(ada, `${kind} create one -`, 0, secret)
    await runAs(ada, 'network create -d overlay one')
    for (const kind of ['secret', 'config']) await runAs(ada, `${kind} rm one`)
    await runAs(ada, 'network rm one')
    await eventually('the events have arrived', async () => {
      const lines = await first.skep('events', '--until=0s', '--filter=scope=swarm', '--format=json')
      const entries = lines.split('\n').flatMap((line) => timelineEntryOf(JSON.parse(line) as EventMessage) ?? [])
      assert.deepEqual(
        entries.filter(({ by }) => by === 'ada').map(({ subject, label, text }) => `${subject.kind} ${text || label}`),
        [
          ...['node changed labels', 'swarm changed orchestration', 'swarm changed joinTokens'],
          ...['secret created', 'config created', 'network created'],
          ...['secret removed', 'config removed', 'network removed'],
        ],
      )
      return entries.some(({ by, subject }) => by === 'ci' && subject.kind === 'stack')
    })
  })

  it('has the attempts of a removed key, and no secret in its files', async () => {
    await second.skep('user', 'rm', 'ci')
    const since = new Date().toISOString()
    await runAs(ci, 'service rm shop_web', 1)
    assert.match((await readAudit('--since', since)).join('\n'), /^h2 unknown outside .* refused$/m)
    for (const folder of lab.hosts.map(({ dataRoot }) => join(dataRoot, 'audit')))
      for (const name of readdirSync(folder))
        assert.doesNotMatch(readFileSync(join(folder, name), 'utf8'), new RegExp(`${secret}|SWMTKN|BEGIN`))
  })

  it('says that a dead node is missing, and has its entries again after its restart', async () => {
    await worker.kill9()
    const { code, stdout, stderr } = await first.trySkep('audit')
    assert.equal(code, 1)
    assert.match(stdout, /stack deploy/)
    assert.match(stderr, /^WARNING: entries are missing: .*node h3/m)
    await worker.restart()
    assert.ok((await readAudit()).includes('h3 socket socket volume create scratch ok'))
  })

  it('says that a node could not write, and that a node was removed', async () => {
    const folder = join(worker.dataRoot, 'audit')
    renameSync(folder, `${folder}.kept`)
    writeFileSync(folder, '')
    await worker.skep('volume', 'create', 'unrecorded')
    assert.match((await worker.trySkep('doctor')).stdout, /The audit log cannot be written/)
    const hasProblem = async (code: string): Promise<boolean> => {
      const { Problems } = JSON.parse((await first.api('GET', '/skep/v1/problems')).body) as ProblemsJson
      return Problems.some(({ Code, EndedAt }) => Code === code && EndedAt === undefined)
    }
    const slowly = { timeoutMs: 60_000, everyMs: 500 }
    await eventually('the swarm has the problem', () => hasProblem('audit-failed'), slowly)
    rmSync(folder)
    renameSync(`${folder}.kept`, folder)
    assert.match((await first.trySkep('audit')).stderr, /node h3: 1 entry of \S+ could not be written/)
    await eventually(
      'a warning has replaced the problem',
      async () => (await hasProblem('audit-incomplete')) && !(await hasProblem('audit-failed')),
      slowly,
    )
    assert.match((await first.trySkep('audit')).stderr, /node h3 could not write its audit log from about/)
    assert.match((await worker.trySkep('audit')).stderr, /cannot reach the other nodes/)
    await first.skep('node', 'rm', '--force', 'h3')
    assert.match((await first.trySkep('audit')).stderr, /node h3 was removed at/)
  })
})
