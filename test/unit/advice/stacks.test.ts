import { strict as assert } from 'node:assert'
import { journalName } from '#model/hosts/migration.js'
import { followAdvice } from '#test/support/advice.js'
import { secretsOf } from '#manager/store/tables.js'
import { ownPem } from '../manager/http/fixture.js'
import { AdvisedSwarm } from './advised-swarm.js'

const withWeb = (more: object = {}, top: object = {}): object => ({
  services: { web: { image: 'web:1', ...more } },
  ...top,
})

describe('the advice for a deployment that is refused', function () {
  this.timeout(60_000)
  let swarm: AdvisedSwarm
  beforeEach(async () => (swarm = await AdvisedSwarm.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('ends the protection of a stack', async () => {
    await swarm.found(withWeb())
    await followAdvice(swarm, await swarm.skep('stack rm shop', 1), 'protection.ts: stack unprotect')
    await swarm.skep('stack rm shop')
  })

  it('creates the ingress network, and moves the proxy off a port that a service publishes, whichever has come first', async () => {
    const file = (...ports: string[]): object => ({
      services: { web: { image: 'web:1', 'x-http': 'shop.test=80' }, old: { image: 'old:1', ports } },
    })
    const first = { services: { old: { image: 'old:1', ports: ['80:80'] } } }
    await followAdvice(swarm, await swarm.deploy(first, 1), 'service-conflicts.ts: network create --driver --ingress', {
      fill: { NAME: 'ingress' },
    })
    await swarm.found(first)
    await followAdvice(swarm, await swarm.deploy(file('80:80'), 1), 'route-conflicts.ts: swarm update --http-port', {
      fill: { PORT: '8080' },
    })
    await swarm.deploy(file('80:80'))
    const both = file('80:80', '443:443')
    await followAdvice(swarm, await swarm.deploy(both, 1), 'route-conflicts.ts: swarm update --https-port', {
      fill: { PORT: '8443' },
    })
    await swarm.deploy(both)
  })

  it("creates the secret of a route's certificate", async () => {
    const { clock } = swarm.daemon.manager
    clock.setWall(Date.now() - clock.nowMs())
    const file = withWeb({ deploy: { labels: { 'skep.http': 'shop.test=80 cert=shop_cert' } } })
    const fill = { FILE: swarm.write('cert.pem', await ownPem('shop.test')) }
    await followAdvice(swarm, await swarm.deploy(file, 1), 'route-conflicts.ts: secret create', { fill })
    await swarm.deploy(file)
  })

  it('trusts the proxy that alone may reach a route', async () => {
    const file = withWeb({ 'x-http': 'shop.test=80 trusted-proxy-only' })
    const { stdout, stderr } = await swarm.run(['stack', 'deploy', '-d', '--resolve-image=never', '-c', '-', 'shop'], {
      stdin: JSON.stringify(file),
    })
    await followAdvice(swarm, stdout + stderr, 'http-settings.ts: swarm update --http-trusted-proxy', {
      fill: { SUBNET: '192.0.2.0/24' },
    })
    assert.doesNotMatch(await swarm.deploy(file), /admits nobody/)
  })

  it('drops a leaked value of a secret, which a rollback has brought back', async () => {
    await swarm.skep(`secret create key ${swarm.write('key', 'leaked')}`)
    await swarm.found(withWeb({ secrets: ['key'] }, { secrets: { key: { external: true } } }))
    await swarm.skep(`secret update key ${swarm.write('key', 'new')}`)
    const warning = await swarm.skep('service rollback shop_web')
    await followAdvice(swarm, warning, 'older-secrets.ts: secret update --drop-old', {
      fill: { FILE: swarm.write('key', 'new') },
    })
    await swarm.watched.pass(60)
    await swarm.trySkep('service', 'rollback', '--detach', 'shop_web')
    const view = swarm.daemon.manager.store.view()
    const used = secretsOf(swarm.service('shop_web').spec.task).map((id) => view.get('secret', id))
    assert.deepEqual(
      used.map((secret) => Buffer.from(secret?.spec.data ?? []).toString()),
      ['new'],
    )
  })

  it('empties the record of a migration, so that it can be removed', async () => {
    const entry = { Names: ['shop'], Phase: 'in-skep', Services: [] }
    await swarm.skep(`config create ${journalName} ${swarm.write('journal', JSON.stringify([entry]))}`)
    const refusal = await swarm.skep(`config rm ${journalName}`, 1)
    const [, stdin = ''] = /echo '(.*?)' \| skep/.exec(refusal) ?? []
    await followAdvice((words) => swarm.run(words, { stdin }), refusal, 'migration-journal.ts: config update')
    await swarm.skep(`config rm ${journalName}`)
  })
})
