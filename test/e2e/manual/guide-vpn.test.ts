import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { printLogs } from '../../lab/swarm.js'
import { vpnAddressOf } from '../../lab/vpn.js'
import { startWithPublicImages } from '../../support/images/public-images.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { askUdp } from '../networks/network-support.js'

const guide = 'docs/guides/vpn.md'

async function connects(from: LabHost, address: string, port: number): Promise<boolean> {
  const script = `exec 3<>/dev/tcp/${address}/${port}`
  return (await from.run('timeout', ['2', 'bash', '-c', script])).code === 0
}

/** The swarm's UDP ports answer no stranger, so this counts the datagrams that pass the host's firewall. */
async function countArrivals(from: LabHost, to: LabHost): Promise<number> {
  const sources = `ip saddr ${from.ipv4} meta l4proto udp counter; ip6 saddr ${from.ipv6} meta l4proto udp counter`
  const table = `table inet arrivals { chain input { type filter hook input priority 500; ${sources}; }; }`
  await to.runOk('nft', [`table inet arrivals; delete table inet arrivals; ${table}`])
  await Promise.all(
    [to.ipv4, to.ipv6].flatMap((address) =>
      [4789, 7946, 51820].map((port) => askUdp(from.netns, address, port, 1_000)),
    ),
  )
  const counters = (await to.runOk('nft', ['list table inet arrivals'])).matchAll(/packets (\d+)/g)
  return [...counters].reduce((sum, [, packets]) => sum + Number(packets), 0)
}

describe('a guide, followed on a rented host and a home server behind NAT', function () {
  this.timeout(900_000)
  let pages: PageLab

  beforeEach(async () => {
    pages = await PageLab.create({ hosts: 2, network: 'vpn' })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
    await pages?.lab.close()
  })

  it(`prints what ${guide} shows, and leaves only the site open to outsiders`, async () => {
    const { lab } = pages
    const [rented, { outside, vpn }] = [lab.host(1), lab]
    await startWithPublicImages(lab, readFileSync(join(repositoryRoot, guide), 'utf8'))
    await pages.follow(guide)

    const listOpenPorts = async (): Promise<number[]> => {
      const ports = [443, 2377, 6379]
      const areOpen = await Promise.all(ports.map((port) => connects(outside, rented.publicAddress, port)))
      return ports.filter((_, at) => areOpen[at])
    }
    assert.deepEqual(await listOpenPorts(), [443])
    assert.equal(await countArrivals(outside, rented), 0)
    const site = ['-sk', '--connect-to', `::${rented.publicAddress}`, 'https://home.localhost']
    assert.match(await outside.runOk('curl', site), /Welcome to nginx/)
    assert.equal(await vpn.laptop.runOk('redis-cli', ['-h', vpnAddressOf(1), 'ping']), 'PONG')

    await rented.runOk('nft', ['delete table inet swarm-ports'])
    assert.deepEqual(await listOpenPorts(), [443, 2377])
    assert.equal(await countArrivals(outside, rented), 6)
  })
})
