import { strict as assert } from 'node:assert'
import { tmpdir } from 'node:os'
import { checkHost, type HostTools } from '#daemon/host-check.js'

const check = (added: string, defaultRuntime = ''): Promise<HostTools> =>
  checkHost({
    addedRuntimes: [added],
    defaultRuntime,
    wireguardPath: '',
    dataRoot: tmpdir(),
    environment: process.env,
  })

describe('the default OCI runtime', () => {
  it('is an added one only if the settings name it', async () => {
    const [usual] = (await check('vm=/nowhere/vm')).runtimes
    assert.ok(usual)
    assert.equal((await check(`vm=${usual.path}`)).runtimes[0]?.name, usual.name)
    assert.equal((await check(`vm=${usual.path}`, 'vm')).runtimes[0]?.name, 'vm')
  })
})

describe('an added OCI runtime whose program is missing', () => {
  it('is left out with a warning', async () => {
    const { runtimes, warnings } = await check('vm=/nowhere/vm')
    assert.ok(runtimes.every(({ name }) => name !== 'vm'))
    assert.match(warnings.join('\n'), /cannot use the OCI runtime vm: \/nowhere\/vm cannot be run/)
  })

  it('keeps the daemon from starting if another program would run containers in its place', async () => {
    await assert.rejects(check('vm=/nowhere/vm', 'vm'), /OCI runtime vm: \/nowhere\/vm cannot be run/)
    await assert.rejects(check('crun=/nowhere/crun'), /OCI runtime crun: \/nowhere\/crun cannot be run/)
  })
})
