import { strict as assert } from 'node:assert'
import {
  fallbackNameservers,
  formatResolvConf,
  parseResolvConf,
  planResolvConf,
  type ContainerNetworking,
  type DnsSettings,
  type HostResolvConf,
  type ResolvPlan,
} from '#engine/network/dns/resolv-conf.js'

describe('resolv.conf', () => {
  const host =
    '# made by hand\nnameserver 127.0.0.53\nnameserver 192.0.2.53 ; ours\nnameserver fd00::53\nnameserver fe80::1%eth0\ndomain old.example\nsearch a.example b.example\noptions ndots:2\noptions timeout:1\n'

  it('is read and written', () => {
    assert.deepEqual(parseResolvConf(host), {
      nameservers: ['127.0.0.53', '192.0.2.53', 'fd00::53', 'fe80::1%eth0'],
      search: ['a.example', 'b.example'],
      options: ['ndots:2', 'timeout:1'],
    })
    assert.equal(
      formatResolvConf({ nameservers: ['192.0.2.53'], search: ['a'], options: ['ndots:0'] }),
      'nameserver 192.0.2.53\nsearch a\noptions ndots:0\n',
    )
    assert.equal(formatResolvConf({ nameservers: ['192.0.2.53'], search: [], options: [] }), 'nameserver 192.0.2.53\n')
  })

  const planned = (
    host: Partial<HostResolvConf>,
    settings: DnsSettings = {},
    place: Partial<ContainerNetworking> = {},
  ): ResolvPlan =>
    planResolvConf({ text: '', behindStub: '', ...host }, settings, { network: 'bridge', ipv6: false, ...place }, own)
  const own = '127.0.0.11'
  const linesOf = ({ text }: ResolvPlan): string[] => text.trimEnd().split('\n')

  it('leaves out servers that a container on the default network cannot reach', () => {
    const rest = ['search a.example b.example', 'options ndots:2 timeout:1']
    assert.deepEqual(planned({ text: host }), { text: ['nameserver 192.0.2.53', ...rest, ''].join('\n') })
    assert.deepEqual(linesOf(planned({ text: host }, {}, { ipv6: true })).slice(0, 2), [
      'nameserver 192.0.2.53',
      'nameserver fd00::53',
    ])
    const loopback = planned({ text: 'nameserver 127.0.0.1\nnameserver ::1\n' })
    assert.deepEqual(
      linesOf(loopback),
      fallbackNameservers.ipv4.map((server) => `nameserver ${server}`),
    )
  })

  it('follows the settings of the container', () => {
    const settings = { servers: ['127.0.0.1'], search: ['x'], options: ['rotate'] }
    const asked = ['nameserver 127.0.0.1', 'search x', 'options rotate']
    assert.deepEqual(linesOf(planned({ text: host }, settings)), asked)
    assert.deepEqual(linesOf(planned({ text: host }, settings, { network: 'host' })), asked)
    assert.equal(planned({ text: host }, { search: ['.'] }).text.includes('search'), false)
  })

  it('is the host’s for a container on the host network', () => {
    assert.deepEqual(planned({ text: host }, {}, { network: 'host' }), { text: host })
    const searching = planned({ text: 'nameserver 127.0.0.53\n' }, { search: ['x'] }, { network: 'host' })
    assert.deepEqual(linesOf(searching), ['nameserver 127.0.0.53', 'search x'])
  })

  it('names the engine’s own server on other networks, which asks the servers of the host', () => {
    const plan = planned({ text: 'nameserver 127.0.0.1\nnameserver 192.0.2.53\n' }, {}, { network: 'names' })
    assert.deepEqual(linesOf(plan), [`nameserver ${own}`, 'options ndots:0'])
    const upstreams = ['127.0.0.1', '192.0.2.53'].map((address) => ({ address, fromHost: true }))
    assert.deepEqual(plan.resolver, { upstreams, ndotsSet: false })
    const asked = planned({ text: host }, { servers: ['192.0.2.1'] }, { network: 'names' })
    assert.deepEqual(asked.resolver, {
      upstreams: [{ address: '192.0.2.1', fromHost: false }],
      ndotsSet: true,
      search: ['a.example', 'b.example'],
    })
  })

  it("names the servers behind systemd-resolved's stub, or leads to the stub if they are unknown", () => {
    const text = 'nameserver 127.0.0.53\nsearch a.example\n'
    const listed = planned({ text, behindStub: 'nameserver 192.0.2.54\n' })
    assert.deepEqual(listed, { text: 'nameserver 192.0.2.54\n' })
    const stub = { upstreams: [{ address: '127.0.0.53', fromHost: true }], ndotsSet: false }
    const unlisted = planned({ text })
    assert.deepEqual(unlisted, { text: `nameserver ${own}\nsearch a.example\n`, resolver: stub })
    assert.deepEqual(planned({ text }, {}, { network: 'names' }).resolver, { ...stub, search: ['a.example'] })
    assert.deepEqual(linesOf(planned({ text }, { servers: ['192.0.2.1'] }))[0], 'nameserver 192.0.2.1')
  })
})
