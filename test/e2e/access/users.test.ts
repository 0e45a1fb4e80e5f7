import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { WhoamiJson } from '#model/access/user-json.js'
import type { Lab } from '../../lab/lab.js'
import { environment, type LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser, labApiPort, openApiPort } from '../../support/hosts/lab-users.js'
import { serveSsh } from '../../support/hosts/ssh-server.js'
import { joinSwarm, nodes, printLogs, startLab } from '../../lab/swarm.js'

const program = join(programsFolder, 'skep')

describe('users and their keys', function () {
  this.timeout(180_000)
  let lab: Lab
  let h1: LabHost, h2: LabHost, h3: LabHost
  /** The value of `SKEP_KEY` for ada. */
  let key: string

  /** These run on a machine outside the swarm. */
  const skep = (line: string, env = {}): Promise<string> =>
    lab.outside.runOk(process.execPath, [program, ...line.split(' ')], { env })
  const docker = (line: string, env = {}): Promise<string> => lab.outside.runOk('docker', line.split(' '), { env })
  const whoami = async (env = {}): Promise<WhoamiJson> => JSON.parse(await skep('whoami -f json', env)) as WhoamiJson

  /** Resolves once the command has printed something, with a function that waits for its end. */
  async function startStream(line: string, env: NodeJS.ProcessEnv): Promise<() => Promise<unknown>> {
    const child = lab.outside.spawn('docker', line.split(' '), { env: { ...environment(lab.outside.folder), ...env } })
    let output = ''
    child.stdout?.on('data', (chunk) => (output += String(chunk)))
    await eventually(`docker ${line} prints`, () => output !== '')
    assert.equal(child.exitCode, null)
    return () => eventually(`docker ${line} ends`, () => child.exitCode !== null, { timeoutMs: 30_000 })
  }

  before(async () => {
    lab = await startLab(3)
    ;[h1, h2, h3] = [lab.host(1), lab.host(2), lab.host(3)]
    await h1.skep('swarm', 'init')
    await h1.docker('run', '-d', '--name', 'box', '--stop-timeout', '0', 'busybox', 'sleep', '1000')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('keeps the port closed until it is asked for, and takes an invitation once', async () => {
    assert.match((await h1.trySkep('user', 'create', 'ada', '--role', 'admin')).stderr, /API port is closed/)
    await assert.rejects(lab.outside.http(`http://${h1.ipv4}:${labApiPort}/`), /ECONNREFUSED/)
    await openApiPort(h1)
    const invitation = await h1.skep('user', 'invite', 'ada', '--expires', '2d')
    await skep(`context join prod ${invitation}`)
    await assert.rejects(skep(`context join again ${invitation}`), /this invitation was already used/)
    await skep('context use prod')
    assert.match(await skep('whoami'), /^User: +ada\nRole: +admin\nStacks: +\(all\)\nKey: +\w{12}\nExpires: 2\S+Z$/)
    assert.match(await skep('user ls'), /\nada +admin +\(all\) +1 +0 +2/)
    assert.match(await h1.skep('whoami'), /Role: +admin/)
  })

  it('joins at the address of -H, and names the owner of an expired key in the audit log', async () => {
    const invitation = await h1.skep('user', 'create', 'guest', '--role', 'viewer', '--expires', '1s')
    const onHost = (line: string): Promise<string> => h1.runOk(process.execPath, [program, ...line.split(' ')])
    await onHost(`-H tcp://127.0.0.1:${labApiPort} context join guest ${invitation}`)
    assert.match(await onHost('context ls'), /user guest +tcp:\/\/127\.0\.0\.1:/)
    await eventually('the key expires', () => assert.rejects(onHost('-c guest whoami'), /expired at/).then(() => true))
    assert.match(await h1.skep('audit', '--user', 'guest'), /guest +127\.0\.0\.1 .* refused/)
  })

  it('learns of new managers, and gives the key to docker and to a variable', async () => {
    for (const host of [h2, h3]) await joinSwarm(host, h1, 'manager')
    await eventually('all managers vote', async () =>
      (await nodes(h1)).every(({ manager }) => /Leader|Reachable/.test(manager)),
    )
    // Docker's client does not know the setting, and must not drop it.
    await h1.docker('swarm', 'update', '--task-history-limit', '3')
    assert.equal((await whoami()).Managers.length, 3)
    key = await skep('context export prod --key')
    const inCi = { SKEP_KEY: key, SKEP_CONFIG: join(lab.folder, 'empty'), DOCKER_HOST: `unix://${h1.socketPath}` }
    assert.equal((await whoami(inCi)).Name, 'ada')
    await assert.rejects(whoami({ ...inCi, SKEP_HOST: inCi.DOCKER_HOST }), /SKEP_KEY cannot be used with unix:/)
    const file = join(lab.folder, 'prod.dockercontext')
    await skep(`context export default ${file}`, { ...inCi, SKEP_HOST: `tcp://${h1.ipv4}:${labApiPort}` })
    await docker(`context import prod ${file}`)
    assert.equal(await docker('-c prod exec box echo hello'), 'hello')
    const piped = [program, '--node', 'h1', 'exec', '-i', 'box', 'cat']
    assert.equal(await lab.outside.runOk(process.execPath, piped, { input: 'typed' }), 'typed')
  })

  it('refuses a removed key on every manager at once, and ends its streams', async () => {
    const bob = await addLabUser(h2, 'bob', 'admin')
    for (const host of lab.hosts) await eventually(`${host.name} serves bob`, () => docker('node ls', bob.env(host)))
    const ends = [await startStream('exec box top -b', bob.env(h1)), await startStream('events --since 1', bob.env(h3))]
    await skep(`user update bob --key-rm ${await skep('user keys -q bob')}`, bob.env(h2))
    for (const host of lab.hosts) await assert.rejects(docker('node ls', bob.env(host)), /does not know your key/)
    for (const end of ends) await end()
  })

  it('names the user of a forced command of sshd', async function () {
    const command = `${process.execPath} ${program} -H unix://${h2.socketPath} system dial-stdio --as grace`
    const ssh = await serveSsh(join(lab.folder, 'ssh'), backupToolOrSkip(this, 'sshd'), command)
    const env = { ...ssh.env, DOCKER_HOST: 'ssh://nobody@far.test' }
    await assert.rejects(docker('node ls', env), /this swarm has no user grace/)
    await h1.skep('user', 'create', 'grace', '--role', 'admin')
    const end = await startStream('events --since 1', env)
    await h1.skep('user', 'update', 'grace', '--role', 'deployer', '--stack-add', 'pr-*')
    await end()
    assert.equal(await skep('whoami', env), 'User:    grace\nRole:    deployer\nStacks:  pr-*')
    await assert.rejects(skep('user update grace --role admin', env), /Error response from daemon: .*admin/)
    assert.match((await h2.trySkep('audit', '--user', 'grace')).stdout, /h2 +grace .* user update +grace +refused/)
  })

  it('outlives a rotation of the root CA and a restart', async () => {
    await h1.docker('swarm', 'ca', '--rotate', '--quiet')
    await h1.restart()
    await eventually('docker reaches its manager', () => docker('-c prod node ls'), { timeoutMs: 30_000 })
    assert.equal((await whoami()).Name, 'ada')
  })

  it('goes on without a dead manager, and lets nobody in without a quorum', async () => {
    const eve = await addLabUser(h3, 'eve', 'admin')
    h1.cutOff()
    for (const env of [{}, { SKEP_KEY: key }])
      await eventually('another manager answers', () => skep('node ls', env), { timeoutMs: 30_000 })
    await skep('user rm eve')
    const stale = await h1.run(process.execPath, [program, 'ps'], { env: eve.env(h1) })
    assert.match(stale.stderr, /cannot reach a majority of the managers/)
    assert.match(await h1.skep('ps'), /box/)
    h1.heal()
  })

  it('keeps keys through a backup and restore, and tells an invitation of another swarm', async () => {
    const [file, passphrase] = [join(lab.folder, 'swarm.age'), join(lab.folder, 'passphrase')]
    writeFileSync(passphrase, 'a long passphrase')
    const invitation = await h2.skep('user', 'invite', 'ada')
    await h2.skep('swarm', 'backup', '--passphrase-file', passphrase, file)
    await Promise.all(lab.hosts.map((host) => host.skep('swarm', 'leave', '--force')))
    await assert.rejects(skep('whoami'), /cannot use any manager of the swarm/)

    await h1.skep('swarm', 'init', '--api-port', String(labApiPort))
    await eventually('the new swarm listens', () => lab.outside.http(`http://${h1.ipv4}:${labApiPort}/`))
    await assert.rejects(skep(`context join other ${invitation}`), /the invitation is of another swarm/)
    await assert.rejects(skep('whoami'), /not the API port of the swarm that the key is for/)

    assert.match(await h3.skep('swarm', 'init', '--from', file, '--passphrase-file', passphrase), /skep user ls/)
    assert.equal((await eventually('the restored swarm answers', () => whoami({ SKEP_KEY: key }))).Name, 'ada')
    await skep(`context update prod --docker host=tcp://${h3.ipv4}:${labApiPort}`)
    assert.equal((await whoami()).Name, 'ada')
    await assert.rejects(skep(`context join other ${invitation}`), /this invitation was withdrawn/)
  })

  it('reports a port that is taken, and closes the one before', async () => {
    const other = h3.spawn(process.execPath, ['-e', 'http.createServer((_, answer) => answer.end()).listen(2380)'])
    try {
      await eventually('the port is taken', () => h3.http('http://127.0.0.1:2380/'))
      const moved = await lab.outside.run(process.execPath, [program, 'swarm', 'update', '--api-port', '2380'])
      assert.match(moved.stderr, /^WARNING: users' contexts and keys still have port 2378/)
      await eventually('doctor tells', async () =>
        /2380: address already in use/.test((await h3.trySkep('doctor')).stdout),
      )
      await assert.rejects(skep('whoami'), /cannot use any manager/)
    } finally {
      other.kill()
    }
    await eventually('the port opens', () => whoami({ SKEP_KEY: key, SKEP_HOST: `tcp://${h3.ipv4}:2380` }))
  })
})
