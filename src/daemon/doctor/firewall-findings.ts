import { groupBy } from '#base/group.js'
import { familyOf, type Family } from '#base/ip-family.js'
import { listSome } from '#base/list-some.js'
import { listClosedPorts, type GuardedPort } from '#model/firewall/closed-ports.js'
import { usersChain } from '#model/firewall/filter-table.js'
import type { FirewallState } from '#engine/network/firewall/host-firewall.js'
import { containerMark, refusalMemoryMinutes } from '#engine/network/firewall/host-ruleset.js'
import type { PortGap } from '#model/firewall/port-gaps.js'
import type { RefusedForward } from '#engine/network/firewall/refused-forwards.js'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { ok, problem, withCode } from './finding.js'

const namedMax = 10
const programs = { 4: 'iptables', 6: 'ip6tables' } as const

/** Findings for firewalls that drop too much, and for rules that close less than they seem to. */
export function firewallFindings(state: FirewallState): Finding[] {
  const found = [
    ...state.droppingChains.map(droppingFinding),
    ...(state.losing ?? []).map(losingFinding),
    ...state.unreached.map(unreachedFinding),
    ...[...groupBy(state.gaps, kindOfGap)].flatMap(([key, gaps]) => gapFinding(key, gaps)),
    ...refusalFinding(state.refused),
  ]
  if (found.length > 0) return found
  const others = state.passed.length === 0 ? [] : [`${state.passed.join(', ')} let containers pass`]
  const rules = state.hasUsersRules ? [`${usersChain} filters forwarded ports, but no routes or relayed ports`] : []
  return [ok('firewall', [...others, ...rules, ...describeGuarded(state.guarded)].join('; ') || 'no other firewall')]
}

/** A closed port is no fault of the host, because visitors may come through another one. */
function describeGuarded(guarded: readonly GuardedPort[]): string[] {
  const keyOf = ({ port, protocol, firewall, admits }: GuardedPort): string =>
    `${port}/${protocol} ${firewall} ${admits}`
  const isRepeated = (port: GuardedPort): boolean =>
    port.family === 6 && guarded.some((one) => one.family === 4 && keyOf(one) === keyOf(port))
  const sentenceOf = ({ firewall, admits, family }: GuardedPort, ports: string): string =>
    `${firewall} ${admits === 'nobody' ? 'closes' : 'admits only some clients to'} ${ports}${family === 6 ? ' over IPv6' : ''}`
  const groups = groupBy(
    guarded.filter((one) => !isRepeated(one)),
    (one) => sentenceOf(one, ''),
  )
  return [...groups.values()].flatMap((same) => {
    const names = same.map(({ port, protocol }) => `${port}/${protocol}`)
    return same.slice(0, 1).map((first) => sentenceOf(first, listSome(names, namedMax)))
  })
}

export function reportClosedPorts({ guarded }: FirewallState): Pick<HostReport, 'ClosedPorts'> {
  const ClosedPorts = listClosedPorts(guarded.filter(({ protocol }) => protocol === 'tcp'))
  return ClosedPorts.length > 0 ? { ClosedPorts } : {}
}

function warning(Code: ProblemCode, Key: string, Message: string, Remedy: string): Finding {
  return { Check: 'firewall', Level: 'warning', Message, Remedy, Code, Key }
}

function droppingFinding(chain: string): Finding {
  const remedy = `Run "nft insert rule ${chain} meta mark and ${containerMark} != 0 accept".`
  const finding = problem('firewall', `The firewall chain ${chain} drops packets of containers.`, remedy)
  return withCode('firewall-drops', finding, chain)
}

function losingFinding(family: Family): Finding {
  const message = `Clients that the firewall admits do not reach published ports over IPv${family}. Their first packet passes the device lo, which the firewall's output rules close.`
  const remedy = `Let all packets go out to lo, as by "${programs[family]} -I OUTPUT -o lo -j ACCEPT", or by "oif lo accept" in nftables.`
  return withCode('firewall-drops', problem('firewall', message, remedy), `output/ipv${family}`)
}

function unreachedFinding(program: string): Finding {
  return warning(
    'firewall-bypassed',
    program,
    `The rules in ${usersChain} of ${program} have no effect, because nothing jumps to that chain.`,
    `Run "${program} -I FORWARD -j ${usersChain}". skepd does that itself if the program works and --iptables and --ip6tables are on.`,
  )
}

const kindOfGap = ({ cause, open }: PortGap): string => `${cause}/${open.carrier}/ipv${familyOf(open.hostIp)}`

/** One finding for ports with the same cause. Its remedy is for the first of them. */
function gapFinding(key: string, gaps: readonly PortGap[]): Finding[] {
  const [first] = gaps
  if (!first) return []
  const names = listSome(
    gaps.map(({ open }) => `${open.port}/${open.protocol}`),
    namedMax,
  )
  const subject = gaps.length === 1 ? `Port ${names} is` : `Ports ${names} are`
  const [cause, remedy] = explainGap(first)
  const message = `${subject} open over IPv${familyOf(first.open.hostIp)} despite the rules in ${usersChain}. ${cause}`
  return [warning('firewall-bypassed', key, message, remedy)]
}

function explainGap({ cause, open, device }: PortGap): [cause: string, remedy: string] {
  const { protocol, port, carrier, target } = open
  const family = familyOf(open.hostIp)
  const program = programs[family]
  switch (cause) {
    case 'other-family':
      return [`Only ${programs[family === 4 ? 6 : 4]} has such a rule.`, `Add the rule with ${program} too.`]
    case 'accepted-earlier':
      return ['An earlier rule in FORWARD accepts the connections.', `Run "${program} -I FORWARD -j ${usersChain}".`]
    case 'translated-port':
      return [
        `There, --dport means the container's port, which is ${target.port}.`,
        `Match the published port with "-m conntrack --ctorigdstport ${port} --ctdir ORIGINAL".`,
      ]
    case 'not-forwarded':
      return [
        `${carrier === 'proxy' ? 'The proxy of the routes takes' : 'skepd relays'} these connections, so they do not pass that chain.`,
        `To close the port, run "${program} -I INPUT -i ${device} -p ${protocol} --dport ${port} -j DROP". If it should be open, exempt it in ${usersChain} with RETURN.`,
      ]
  }
}

function refusalFinding(refused: readonly RefusedForward[]): Finding[] {
  const text = ({ family, input, output }: RefusedForward): string => `from ${input} to ${output} (IPv${family})`
  const sorted = refused.toSorted((a, b) => (text(a) < text(b) ? -1 : 1))
  const [first] = sorted
  if (!first) return []
  return [
    warning(
      'forwarding-dropped',
      '',
      `In the last ${refusalMemoryMinutes} minutes, this host has dropped packets ${listSome(sorted.map(text))}. skepd turned IP forwarding on for containers alone.`,
      `If the host should route them, run "${programs[first.family]} -A FORWARD -i ${first.input} -o ${first.output} -j ACCEPT", or start skepd with --ip-forward-no-drop.`,
    ),
  ]
}
