import { strict as assert } from 'node:assert'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { ContextStore, type KnownSwarm } from '#client/config/contexts/store.js'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { Outcome } from '../../lab/run-program.js'
import { skepScript, SshHosts } from '../../lab/ssh-hosts.js'
import { converged, initSwarm, printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { openDashboard } from '../../support/dashboard/dashboard.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'

describe('a context over ssh whose host fails', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let ssh: SshHosts
  let store: ContextStore
  let env: NodeJS.ProcessEnv

  const run = (words: string[]): Promise<Outcome> => lab.outside.run('skep', words, { env, timeoutMs: 200_000 })
  /** Returns both outputs. */
  async function laptop(expectedCode: number, ...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await run(words)
    assert.equal(code, expectedCode, `${stdout}${stderr}`)
    return `${stdout}${stderr}`
  }
  const readKnown = (): KnownSwarm => must(store.get('prod').swarm, 'the context knows its swarm')
  const changeKnown = (change: Partial<KnownSwarm>): void =>
    store.save({ ...store.get('prod'), swarm: { ...readKnown(), ...change } })
  const countLogins = (name: string): number => ssh.commands.split(`-- ${name} skep`).length - 1

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    lab = await startSwarm({ hosts: 3, managers: 3 })
    ssh = await SshHosts.create(lab, sshd, 'BatchMode no')
    for (const host of lab.hosts) ssh.write(host, { 'usr/bin/skep': skepScript })
    const [config, askpass] = [join(lab.folder, 'laptop'), join(lab.folder, 'askpass')]
    writeFileSync(askpass, `#!/bin/sh\ntouch ${lab.folder}/asked\necho yes`, { mode: 0o755 })
    env = { ...ssh.env, SKEP_CONFIG: config, DOCKER_HOST: '', SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force' }
    store = new ContextStore(config)
    await lab
      .host(1)
      .skep('service', 'create', '-d', '--name=web', '--constraint=node.hostname==h3', 'busybox', 'sleep', '1d')
    await converged(lab.host(1), 'web', 1)
    await laptop(0, 'context', 'create', 'prod', '--docker', 'host=ssh://host1')
    await laptop(0, 'context', 'use', 'prod')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  it('learns the managers by their labels, or else their names and addresses, and logs in to none of them', async () => {
    await lab.host(1).skep('node', 'update', '--label-add=skep.ssh=ssh://h2$(id)', 'h2')
    assert.equal(await laptop(0, 'node', 'update', '--label-add=skep.ssh=ssh://stranger3', 'h3'), 'h3\n')
    assert.deepEqual(readKnown().managers.toSorted(), ['ssh://10.77.0.2', 'ssh://h2', 'ssh://host1', 'ssh://stranger3'])
    assert.doesNotMatch(ssh.commands, /h2|stranger/)
  })

  it('takes the dashboard to another manager, which shows nothing as green meanwhile', async () => {
    await using session = await openDashboard('prod', { env })
    const { page } = session
    const countGreen = (): Promise<number> =>
      page.evaluate(`[...document.querySelectorAll('body *')].filter((element) => {
        const { color, backgroundColor, fill, stroke } = getComputedStyle(element)
        return [color, backgroundColor, fill, stroke].includes('rgb(23, 112, 63)')
      }).length`)
    await page.getByText(/^Live$/).waitFor()
    await eventually('something is green', async () => (await countGreen()) > 1)
    const first = lab.host(1)
    ssh.setSilent(first, true)
    first.cutOff()
    first.freeze()
    await page.getByText('Connection lost.').waitFor({ timeout: 90_000 })
    await eventually('nothing is green', async () => (await countGreen()) === 0)
    await page.locator('.live-mark[title^="h2,"]', { hasText: /^Live$/ }).waitFor({ timeout: 120_000 })
    assert.ok((await countGreen()) > 0)
    assert.deepEqual(session.errors, [])
  })

  it('goes to another manager when its host is silent, and does not wait for that host again', async () => {
    changeKnown({ managers: ['ssh://host1', 'ssh://stranger3', 'ssh://h2'] })
    const said = await laptop(0, 'service', 'ls')
    assert.match(said, /web[^]*Using the manager ssh:\/\/h2 in place of ssh:\/\/host1: .*timed out/)
    const logins = countLogins('host1')
    assert.match(await laptop(0, 'service', 'scale', '-d', 'web=2'), /Using the manager ssh:\/\/h2/)
    assert.match(await laptop(0, '--node', 'h3', 'ps'), /web\.1/)
    assert.equal(countLogins('host1'), logins)
    const exported = await lab.outside.run('sh', ['-c', 'skep context export prod - | tar -xO meta.json'], { env })
    assert.match(exported.stdout, /"Metadata":{},"Endpoints":{"docker":{"Host":"ssh:\/\/host1"/)
  })

  it('runs no command about its own host on another', async () => {
    const logins = countLogins('h2')
    const lines = ['ps', 'volume rm data', 'node update --availability drain self']
    for (const said of await Promise.all(lines.map((line) => laptop(1, ...line.split(' ')))))
      assert.match(said, /This command concerns the host ssh:\/\/host1, so no other manager was tried/)
    assert.equal(countLogins('h2'), logins)
  })

  it('takes skep compose to another manager for a stack, and never for a project', async () => {
    const file = join(lab.folder, 'compose.yml')
    const placed = 'deploy: {placement: {constraints: [node.hostname==h3]}}'
    writeFileSync(file, `services:\n  app: {image: busybox, init: true, command: sleep 1d, ${placed}}\n`)
    await lab.host(2).skep('stack', 'deploy', '--resolve-image=never', '-c', file, 'shop')
    await converged(lab.host(2), 'shop_app', 1)
    assert.match(await laptop(0, 'compose', '-p', 'shop', 'exec', '-T', 'app', 'echo', 'honey'), /^honey$/m)
    assert.match(await laptop(1, 'compose', '-p', 'other', '-f', file, 'up', '-d'), /host1.*timed out/)
    assert.doesNotMatch(await lab.host(2).skep('ps', '-a'), /other/)
  })

  it('refuses an unknown and a changed host key without a question, and names the remedy', async () => {
    ssh.knowWrongKey('stranger2')
    changeKnown({ managers: ['ssh://stranger2', 'ssh://stranger3', 'ssh://host1'] })
    const said = await laptop(1, 'node', 'ls')
    assert.match(said, /ssh:\/\/stranger2: its host key has changed: run "ssh ssh:\/\/stranger2"/)
    assert.match(said, /ssh:\/\/stranger3: its host key is unknown: run "ssh ssh:\/\/stranger3" once/)
    assert.ok(!existsSync(join(lab.folder, 'asked')))
  })

  it('leaves its host while that has no quorum, and returns to it afterwards', async () => {
    const first = lab.host(1)
    ssh.setSilent(first, false)
    first.thaw()
    changeKnown({ managers: ['ssh://host1', 'ssh://h2'] })
    assert.match(await laptop(0, 'service', 'ls'), /in place of ssh:\/\/host1: it has no quorum/)
    first.heal()
    await allWell(lab.host(2), 120_000)
    changeKnown({ failedAtMs: 0 })
    await laptop(0, 'service', 'ls')
    assert.doesNotMatch(await laptop(0, 'service', 'ls'), /Using the manager/)
  })

  it('takes the dashboard away from a manager that is cut off from the others', async () => {
    await using session = await openDashboard('prod', { env })
    const waitUntilLive = (selector: string): Promise<void> =>
      session.page.locator(`.live-mark${selector}`, { hasText: /^Live$/ }).waitFor({ timeout: 120_000 })
    await waitUntilLive('[title^="h1,"]')
    lab.host(1).cutOff()
    await waitUntilLive('[title^="h2,"]')
    lab.host(1).heal()
  })

  it('does not use a host that has gone to another swarm, until its user says so', async () => {
    const first = lab.host(1)
    await first.skep('swarm', 'leave', '--force')
    await initSwarm(first, '--advertise-addr', first.ipv4)
    changeKnown({ managers: ['ssh://host1', 'ssh://h2'] })
    assert.match(await laptop(0, 'service', 'ls'), /web[^]*in place of ssh:\/\/host1: it manages another swarm/)
    changeKnown({ managers: ['ssh://stranger3'] })
    await followAdvice(run, await laptop(1, 'service', 'ls'), 'ssh-managers.ts: context update --docker')
    assert.doesNotMatch(await laptop(0, 'service', 'ls'), /web|Using/)
    assert.doesNotMatch(readFileSync(join(lab.folder, 'laptop/contexts/prod.json'), 'utf8'), /managers/)
  })
})
