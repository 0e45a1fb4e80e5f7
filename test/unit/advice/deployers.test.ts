import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import { systemClock } from '#sys/system-clock.js'
import { followAdvice } from '#test/support/advice.js'
import { listenAsUser } from '#test/support/api/user-socket.js'
import type { LineOptions } from '../cli/support/run-line.js'
import { AdvisedSwarm } from './advised-swarm.js'

const withWeb = (more: object = {}, top: object = {}): object => ({
  services: { web: { image: 'web:1', ...more } },
  ...top,
})

describe("the advice for an admin in a deployer's refusal", function () {
  this.timeout(60_000)
  let swarm: AdvisedSwarm
  let asDeployer: LineOptions
  beforeEach(async () => {
    swarm = await AdvisedSwarm.start()
    const path = join(swarm.folder, 'deployer')
    swarm.scope.use(await listenAsUser(swarm.daemon, 'deployer', path))
    asDeployer = { host: `unix://${path}`, clock: systemClock }
    await swarm.found(withWeb())
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  /** A change of rights waits for the leases of other managers, so the swarm's time has to pass. */
  async function admin(words: string[]): ReturnType<AdvisedSwarm['run']> {
    let hasEnded = false
    const result = swarm.run(words).finally(() => (hasEnded = true))
    await swarm.waitUntil('the command ends', () => hasEnded)
    return result
  }

  it('grants what a file needs, and takes a dangerous grant back', async () => {
    const file = withWeb({ volumes: ['/etc:/host'] })
    const warning = await followAdvice(
      swarm,
      await swarm.deploy(file, 1, '', asDeployer),
      'grant.ts: stack grant --path',
    )
    await swarm.deploy(file, 2, '--plan', asDeployer)
    await followAdvice(swarm, warning, 'stack/grants.ts: stack revoke --path')
    await swarm.deploy(file, 1, '', asDeployer)
  })

  it('shares a network, and then a name on it', async () => {
    await swarm.skep('network create -d overlay shared')
    const file = withWeb({ networks: ['shared'] }, { networks: { shared: { external: true } } })
    const refusal = await swarm.skep('network inspect shared', 1, asDeployer)
    await followAdvice(swarm, refusal, 'checks.ts: stack grant --network', { fill: { STACK: 'shop' } })
    await followAdvice(swarm, await swarm.deploy(file, 1, '', asDeployer), 'grant.ts: stack grant --alias')
    await swarm.deploy(file, 0, '', asDeployer)
  })

  it('allows a push', async () => {
    const push = 'push registry.test/shop:1'
    const fill = { STACK: 'shop', NAME: 'registry.test/shop' }
    await followAdvice(swarm, await swarm.skep(push, 1, asDeployer), 'checks.ts: stack grant --build', { fill })
    assert.match(await swarm.skep(push, 1, asDeployer), /An image does not exist locally/)
  })

  it('adds a stack', async () => {
    const deploy = `stack deploy -d --resolve-image never -c ${swarm.write('blog.yml', JSON.stringify(withWeb()))} blog`
    const refusal = await swarm.skep('stack ps blog', 1, asDeployer)
    await followAdvice(admin, refusal, 'refusals.ts: user update --stack-add', { fill: { STACK: 'blog' } })
    await swarm.skep(deploy, 0, asDeployer)
    assert.equal(swarm.images('blog_web'), 'web:1')
  })
})
