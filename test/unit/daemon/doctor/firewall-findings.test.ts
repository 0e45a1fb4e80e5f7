import { strict as assert } from 'node:assert'
import { firewallFindings } from '#daemon/doctor/firewall-findings.js'
import { listProxyPorts } from '#daemon/doctor/served-ports.js'
import { findGuardedPorts } from '#model/firewall/closed-ports.js'
import { parseFilterTable } from '#model/firewall/filter-table.js'
import { completeForwardChain } from '#engine/network/firewall/forward-chain.js'
import type { FirewallState } from '#engine/network/firewall/host-firewall.js'
import { findPortGaps, type ServedPort } from '#model/firewall/port-gaps.js'

const quiet: FirewallState = {
  passed: [],
  droppingChains: [],
  hasUsersRules: false,
  unreached: [],
  gaps: [],
  guarded: [],
  refused: [],
}

/** As ufw 0.36 with the rules of ufw-docker, shortened. `allowed` are the rules of `ufw allow`. */
const ufw = (...allowed: string[]) =>
  parseFilterTable(`-P INPUT DROP
-P FORWARD DROP
-N DOCKER-USER
-N ufw-before-input
-N ufw-not-local
-N ufw-user-input
-A INPUT -j ufw-before-input
-A FORWARD -j DOCKER-USER
-A DOCKER-USER -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN
-A DOCKER-USER -s 10.0.0.0/8 -j RETURN
-A DOCKER-USER -d 172.16.0.0/12 -p tcp -m tcp --tcp-flags FIN,SYN,RST,ACK SYN -j DROP
-A DOCKER-USER -j RETURN
-A ufw-before-input -i lo -j ACCEPT
-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A ufw-before-input -j ufw-not-local
-A ufw-before-input -j ufw-user-input
-A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN
-A ufw-not-local -j DROP
${allowed.map((rule) => `-A ufw-user-input ${rule}`).join('\n')}`)

describe('the findings about firewalls', () => {
  it('name chains that drop packets of containers', () => {
    assert.equal(
      firewallFindings({ ...quiet, passed: ['iptables-nft'] })[0]?.Message,
      'iptables-nft let containers pass',
    )
    assert.deepEqual(
      firewallFindings({ ...quiet, droppingChains: ['inet own forward'] }).map(({ Level, Remedy }) => [Level, Remedy]),
      [['problem', 'Run "nft insert rule inet own forward meta mark and 0x8000000 != 0 accept".']],
    )
  })

  it('see that ufw closes a relayed port, unless it allows it', () => {
    const target = { address: '172.17.0.2', port: 80, device: 'skep0' }
    const ports: ServedPort[] = [
      { protocol: 'tcp', port: 8080, hostIp: '0.0.0.0', carrier: 'kernel', target },
      { protocol: 'tcp', port: 8080, hostIp: '::', carrier: 'relay', target: { ...target, address: '' } },
    ]
    const entrances = ['192.0.2.1', '2001:db8::1'].map((address) => ({ device: 'eth0', address }))
    const causes = (...allowed: string[]): string[] =>
      findPortGaps(
        ([4, 6] as const).map((family) => ({ family, table: ufw(...allowed) })),
        ports,
        entrances,
      ).map(({ cause }) => cause)
    assert.deepEqual(causes('-p tcp -m tcp --dport 22 -j ACCEPT'), [])
    assert.deepEqual(causes('-p tcp -m multiport --dports 22,8000:8100 -j ACCEPT'), ['not-forwarded'])
  })

  it("name ufw and its command if it closes the proxy's port", () => {
    const examine = (...allowed: string[]) =>
      findGuardedPorts(
        [{ program: { name: 'iptables-nft' }, family: 4, table: ufw(...allowed) }],
        listProxyPorts([80, 443]),
        [{ device: 'eth0', address: '192.0.2.1' }],
      )
    const describe = (...allowed: string[]) => firewallFindings({ ...quiet, guarded: examine(...allowed) })[0]?.Message
    assert.equal(describe(), 'ufw closes 80/tcp, 443/tcp')
    assert.equal(describe('-p tcp -m multiport --dports 80,443 -j ACCEPT'), 'no other firewall')
    assert.equal(
      describe('-s 10.0.0.0/8 -p tcp -m tcp --dport 443 -j ACCEPT'),
      'ufw closes 80/tcp; ufw admits only some clients to 443/tcp',
    )
    // A rule of "ufw allow" would come after the one of "ufw deny".
    assert.deepEqual(
      examine('-p tcp -m tcp --dport 80 -j DROP').map(({ command }) => command),
      ['iptables-nft -I INPUT -p tcp --dport 80 -j ACCEPT', 'ufw allow 443/tcp'],
    )
  })
})

describe("skepd's rules in the chain FORWARD", () => {
  it("use Docker's own jump, and follow it", () => {
    const table = parseFilterTable(`-P FORWARD DROP
-N DOCKER-FORWARD
-N DOCKER-USER
-A FORWARD -j DOCKER-USER
-A FORWARD -j DOCKER-FORWARD
-A DOCKER-FORWARD -i docker0 -j ACCEPT`)
    assert.deepEqual(
      completeForwardChain(table, false).map((words) => [...words.slice(0, 3), words.at(-1)].join(' ')),
      ['-I FORWARD 2 ACCEPT'],
    )
  })
})
