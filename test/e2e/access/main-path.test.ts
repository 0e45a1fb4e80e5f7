import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { addLabUser, type LabUser } from '../../support/hosts/lab-users.js'
import { waitForPages } from '../../support/http/published-page.js'

const stackFile = 'services: {web: {image: "web:1", ports: ["8080:80"]}}'

describe('the main path of users', function () {
  this.bail(true)
  let ada: LabUser
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost

  before(async () => {
    lab = await startLab(1)
    manager = lab.host(1)
    await initSwarm(manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  /** Runs the command line on another machine, with the user's key. */
  const runAsAda = (...args: string[]): Promise<Outcome> =>
    lab.outside.run(process.execPath, [join(programsFolder, 'skep'), ...args], {
      env: { SKEP_KEY: ada.key },
      input: stackFile,
    })

  it('lets an invited deployer deploy her stack from another machine', async () => {
    ada = await addLabUser(manager, 'ada', 'deployer', ['shop'])
    await manager.skep('stack', 'grant', 'shop', '--image', 'web', '--port', '8080')
    const { code, stderr } = await runAsAda('stack', 'deploy', '--detach', '--resolve-image=never', '-c', '-', 'shop')
    assert.equal(code, 0, stderr)
    await waitForPages(lab, manager, /^version 1 /)
  })

  it('refuses her what needs an admin', async () => {
    const { code, stderr } = await runAsAda('node', 'update', '--availability', 'drain', manager.name)
    assert.match(stderr, /needs the role admin/)
    assert.equal(code, 1)
    assert.equal(await manager.docker('node', 'ls', '--format', '{{.Availability}}'), 'Active')
  })

  it('has her change and the refusal in the audit log', async () => {
    const log = await manager.skep(
      'audit',
      '--user',
      'ada',
      '--format',
      '{{.From}} {{.Action}} {{.Object}} {{.Result}}',
    )
    assert.deepEqual(log.split('\n').slice(-2), [
      `${lab.outside.ipv4} stack deploy shop ok`,
      `${lab.outside.ipv4} node update ${manager.name} refused`,
    ])
  })

  it('refuses her key once she is removed', async () => {
    const key = await manager.skep('user', 'keys', '-q', 'ada')
    await manager.skep('user', 'rm', 'ada')
    const { code, stderr } = await runAsAda('service', 'ls')
    assert.match(stderr, /does not know your key/)
    assert.equal(code, 1)
    const log = await manager.skep('audit', '--format', '{{.User}} {{.Key}} {{.Action}} {{.Details}}')
    for (const line of [`ada ${key} stack deploy`, `unknown ${key} `, 'user create --role deployer --stack shop'])
      assert.ok(log.includes(line), `${line}\n${log}`)
  })
})
