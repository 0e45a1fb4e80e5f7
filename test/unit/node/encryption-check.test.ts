import { strict as assert } from 'node:assert'
import { EncryptionCheck } from '#node/encryption-check.js'

function checked() {
  const host = {
    ipv6: true,
    kernel: false,
    program: false,
    tun: false,
    loadable: false,
    stamp: '1',
    programsStarted: 0,
  }
  const check = new EncryptionCheck({
    hasIpv6: () => host.ipv6,
    kernelHasWireguard: () => host.kernel,
    hasProgram: async () => host.program,
    hasTun: () => host.tun,
    canLoadModule: async () => {
      host.programsStarted++
      return host.loadable
    },
    modulesStamp: () => host.stamp,
  })
  return { host, check }
}

describe('the encryption check', () => {
  it('starts a program again only after the kernel modules changed', async () => {
    const { host, check } = checked()
    for (let i = 0; i < 3; i++)
      assert.match(
        (await check.problem()) ?? '',
        /install the package wireguard-go, or load the kernel module wireguard/,
      )
    assert.equal(host.programsStarted, 1)
    Object.assign(host, { stamp: '2', loadable: true })
    assert.equal(await check.problem(), undefined)
    assert.equal(await check.problem(), undefined)
    assert.equal(host.programsStarted, 2)
  })

  it('notices every other change at once', async () => {
    const { host, check } = checked()
    assert.match((await check.problem()) ?? '', /neither the kernel has WireGuard/)
    host.program = true
    assert.match((await check.problem()) ?? '', /load the kernel module tun/)
    host.tun = true
    assert.equal(await check.problem(), undefined)
    host.tun = false
    host.kernel = true
    assert.equal(await check.problem(), undefined)
    host.ipv6 = false
    assert.match((await check.problem()) ?? '', /runs without IPv6/)
    assert.equal(host.programsStarted, 1)
  })
})
