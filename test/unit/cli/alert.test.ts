import { strict as assert } from 'node:assert'
import { connect } from '#library/connect.js'
import { FakeDaemon, fakeDeps } from '#test/support/api/fake-backends.js'
import { AlertSwarm } from '../manager/monitoring/alerts/alert-swarm.js'
import { runLine } from './support/run-line.js'

describe('skep alert', () => {
  let swarm: AlertSwarm
  let daemon: FakeDaemon
  const run = (line: string, stdin = '') => runLine(`alert ${line}`, { host: daemon.host, stdin })

  beforeEach(async () => {
    swarm = await AlertSwarm.start()
    const deps = fakeDeps()
    Object.assign(deps.swarm, { state: 'manager', control: () => swarm.control })
    daemon = await FakeDaemon.start(deps)
  })
  afterEach(() => Promise.all([daemon[Symbol.asyncDispose](), swarm[Symbol.asyncDispose]()]))

  it('adds, tests, lists and removes channels, and shows no secret of their URLs', async () => {
    assert.equal(
      (await run('add mail -', 'smtps://me:secret@mail.test?from=a@b.test&to=c+d@b.test\n')).stdout,
      'mail\n',
    )
    await run('add --heartbeat beat https://beat.test/secret?secret')
    swarm.faults.set('mail', new Error('refused'))
    assert.deepEqual(await run('test'), {
      code: 1,
      stdout: 'beat: delivered\nops: delivered\n',
      stderr: 'Error response from daemon: cannot send to the alert channel mail: refused\n',
    })
    await run('add am http://am.test:9093/api/v2/alerts')
    assert.equal((await run('rm ops')).stdout, 'ops\n')
    assert.deepEqual((await run('ls')).stdout.replace(/ +/g, ' ').split(/ ?\n/), [
      'NAME KIND RECEIVER STATE PENDING ERROR',
      'am alertmanager http://am.test:9093 untested 0',
      'beat heartbeat https://beat.test ok 0',
      'mail smtp smtps://mail.test failing 0 refused',
      '',
    ])
    assert.doesNotMatch(JSON.stringify(await connect({ host: daemon.host }).alerts.list()), /secret/)
  })

  it('shows the period of a heartbeat', async () => {
    await run('add --heartbeat --every 10m beat https://beat.test')
    assert.match((await run('ls')).stdout, /^beat +heartbeat \(10m\) /m)
  })

  it('shows the stacks whose deployments a channel gets', async () => {
    await run('add --deployments shop --deployments pr-* team https://chat.test')
    assert.match((await run('ls')).stdout, /^team +webhook \(deployments of shop, pr-\*\) /m)
  })

  it('shows silences until they are ended or expire', async () => {
    assert.equal((await run('silence')).stdout, 'swarm is silenced for 1h\n')
    await run('silence --for 2h node/H2 service/web')
    assert.equal((await run('silence --for 0 service/web')).stdout, 'service/web is no longer silenced\n')
    swarm.clock.jump(3_600_000)
    assert.equal((await run('ls')).stderr, 'node/h2 is silenced until 2023-11-15T00:13:20Z\n')
  })

  it('warns of a silence for a name that the swarm does not know, and sets it', async () => {
    const listProtection = async () => [
      { Service: 'shop_db', Kind: 'volume', Data: 'shop_pgdata', NodeID: '', NodeName: '', Details: [] },
    ]
    const deps = fakeDeps()
    Object.assign(deps.swarm, { state: 'manager', control: () => swarm.control })
    Object.assign(deps.copies, { listProtection })
    await using other = await FakeDaemon.start(deps)
    const line = 'alert silence volume/pgdata volume/shop_pgdata alert/osp alert/ops'
    const { code, stdout, stderr } = await runLine(line, { host: other.host })
    assert.deepEqual([code, stdout.match(/is silenced/g)?.length], [0, 4])
    assert.deepEqual(stderr.trim().split('\n'), [
      'WARNING: no service has the volume pgdata, so this silence may have no effect. Did you mean volume/shop_pgdata?',
      'WARNING: there is no alert channel osp, so this silence may have no effect. Did you mean alert/ops?',
    ])
  })

  const mail = 'smtp://me:secret@mail.test?from=a@b.test&to=c@b.test'
  const refusals = {
    'add OPS https://example.test/secret': 'already exists',
    'add https://example.test/secret x': 'invalid name',
    'add x example.test/secret': 'must begin with https://',
    'add x https://example.test:secret': 'check its host and port',
    'add x https://me:secret%@example.test': 'as %25',
    'add x smtp://me:secret@mail.test': '"from" must be one mail address',
    [`add x "${mail}%0d%0aDATA"`]: '"to" must be one mail address',
    [`add x "${mail}&sendmail=true"`]: 'only the parameters from, to and tls',
    [`add x "${mail}&tls=off"`]: 'the password in clear text',
    'add --heartbeat x https://example.test/api/v2/alerts': 'notices that heartbeats stop',
    'add --every 10m x https://example.test': 'only a heartbeat has a period',
    'add --heartbeat --every 10 x https://example.test': 'use a duration such as 10m',
    'add --heartbeat --every 1s x https://example.test': 'from 10s to 24h',
    'add --heartbeat --every 2d x https://example.test': 'from 10s to 24h',
    'add --deployments shop x https://example.test/api/v2/alerts': 'Alertmanager takes only problems',
    'add --deployments shop --heartbeat x https://example.test': 'a heartbeat gets no messages',
    'add --deployments a,b x https://example.test': 'repeat the flag for several stacks',
    'rm x': 'alert channel x not found',
    'test x': 'alert channel x not found',
    'silence web': 'give node/NAME, service/NAME',
    'silence node/h9': 'node h9 not found',
    'silence stack/x': 'stack x not found',
    'silence --for 721h': 'up to 30 days',
    'silence --for 31d': 'up to 30 days',
    'silence --for soon': 'use a duration such as',
    'silence --for 0': 'swarm has no silence',
  }
  for (const [line, error] of Object.entries(refusals)) {
    it(`refuses "alert ${line}"`, async () => {
      const { code, stderr } = await run(line)
      assert.ok(code === 1 && stderr.includes(error) && !stderr.includes('secret'), stderr)
    })
  }
})
