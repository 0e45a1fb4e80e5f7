import { isUsersJump, hasUsersRules, parseRule, rulesOf, usersChain } from '#model/firewall/filter-table.js'
import type { FilterRule, FilterTable } from '#model/firewall/filter-table.js'
import { acceptedFlowMark, containerMark } from './host-ruleset.js'

/*
 * The rules that skepd keeps in the chain FORWARD of iptables, among those of others:
 *
 *   the opening rule   marks each new flow as accepted                 only where skepd has closed the host
 *   -j DOCKER-USER     the administrator's rules for containers
 *   ACCEPT             packets of containers                           only where something may drop them
 *   ...                the rules of others
 *   the closing rule   takes that mark away                            with the opening rule
 *
 * A flow keeps the mark if a rule has accepted it, and loses it if it falls to the policy. skep's own table then drops
 * only the latter, as Docker's policy DROP does. That policy itself would also drop what programs without iptables
 * translate. A flush removes the opening rule too, so it closes the host and does not open it.
 */

/** The arguments of one call of iptables. */
export type Command = string[]

const commented = (comment: string): string[] => ['-m', 'comment', '--comment', `skep: ${comment}`]
const ofContainers = ['--mark', `${containerMark}/${containerMark}`]
const newFlows = ['-m', 'conntrack', '--ctstate', 'NEW']
const markFlow = (value: string): string[] => ['-j', 'CONNMARK', '--set-xmark', `${value}/${acceptedFlowMark}`]

/** Docker looks for exactly this rule, and would add a second one beside one with a comment. */
const jump = ['-j', usersChain]
const accept = ['-m', 'mark', ...ofContainers, ...commented('networks of containers'), '-j', 'ACCEPT']
const opening = [
  ...['-m', 'mark', '!', ...ofContainers, ...newFlows],
  ...commented('forward what a rule below accepts'),
  ...markFlow(acceptedFlowMark),
]
const closing = [...newFlows, ...commented('no rule above has accepted it'), ...markFlow('0x0')]

function isRule(words: readonly string[]): (rule: FilterRule | undefined) => boolean {
  const { comment } = parseRule(words)
  return (rule) => rule?.comment === comment
}
const [isAccept, isOpening, isClosing] = [isRule(accept), isRule(opening), isRule(closing)]
const isForeign = (rule: FilterRule): boolean => ![isUsersJump, isAccept, isOpening, isClosing].some((is) => is(rule))

/** Whether the chain has skepd's rule for containers. */
export function acceptsContainers(table: FilterTable): boolean {
  return rulesOf(table, 'FORWARD').some(isAccept)
}

/**
 * The commands that complete the chain. None deletes a rule of others, and the host is no more open between two of
 * them than in the end. `isClosed` tells whether skep's table drops what the host forwards for others.
 */
export function completeForwardChain(table: FilterTable, isClosed: boolean): Command[] {
  const chain = new ChainEditor(table)
  const { rules } = chain
  if (!table.chains.has(usersChain)) chain.commands.push(['-N', usersChain])
  const first = rules.find((rule) => isUsersJump(rule) || isAccept(rule))
  if (!first || isAccept(first)) chain.insert(isOpening(rules[0]) ? 1 : 0, jump)
  if (!rules.some(isAccept) && (table.policies.get('FORWARD') !== 'ACCEPT' || rules.some(isForeign)))
    chain.insert(rules.findIndex(isUsersJump) + 1, accept)

  const marks = isClosed && acceptsOthers(table) && !skipsLastRule(table)
  if (!marks || rules.findLastIndex(isOpening) > 0) chain.delete(opening)
  if (marks && !isClosing(rules.at(-1))) chain.append(closing)
  chain.delete(closing, marks ? 1 : 0)
  if (marks && !isOpening(rules[0])) chain.insert(0, opening)
  return chain.commands
}

/** The commands that remove skepd's rules. The administrator's chain stays in force if it has rules, or Docker uses it. */
export function clearForwardChain(table: FilterTable): Command[] {
  const chain = new ChainEditor(table)
  for (const words of [opening, closing, accept]) chain.delete(words)
  const uses = [...table.chains.values()].flat().filter(({ target }) => target === usersChain)
  const isOnlyUse = uses.length === 1 && chain.rules.some((rule) => isUsersJump(rule) && rule.comment === '')
  if (isOnlyUse && !hasUsersRules(table) && !table.chains.has('DOCKER'))
    chain.commands.push(['-D', 'FORWARD', ...jump], ['-F', usersChain], ['-X', usersChain])
  return chain.commands
}

/**
 * Whether somebody means the host to forward. In other chains than FORWARD, a rule must name an interface or an address
 * for that: ufw accepts every ping there, on hosts that are no routers.
 */
function acceptsOthers(table: FilterTable): boolean {
  const namesNetwork = ({ conditions }: FilterRule): boolean =>
    conditions.some(({ option }) => ['-i', '-o', '-s', '-d'].includes(option))
  const reached = new Set(['FORWARD'])
  for (const chain of reached) {
    for (const rule of rulesOf(table, chain)) {
      if (rule.target === 'ACCEPT' && !isAccept(rule) && (chain === 'FORWARD' || namesNetwork(rule))) return true
      if (table.chains.has(rule.target)) reached.add(rule.target)
    }
  }
  return false
}

/** Whether the policy may accept a packet that has not passed the closing rule. */
function skipsLastRule(table: FilterTable): boolean {
  const leaves = rulesOf(table, 'FORWARD').some(({ target, isGoto }) => target === 'RETURN' || isGoto)
  return leaves && table.policies.get('FORWARD') === 'ACCEPT'
}

/** Collects commands, and keeps the rules as they will be after them. */
class ChainEditor {
  readonly commands: Command[] = []
  readonly rules: FilterRule[]

  constructor(table: FilterTable) {
    this.rules = [...rulesOf(table, 'FORWARD')]
  }

  insert(index: number, words: readonly string[]): void {
    this.commands.push(['-I', 'FORWARD', String(index + 1), ...words])
    this.rules.splice(index, 0, parseRule(words))
  }

  append(words: readonly string[]): void {
    this.commands.push(['-A', 'FORWARD', ...words])
    this.rules.push(parseRule(words))
  }

  /** Deletes all but the last `kept` copies of an own rule. By content, because others may shift the positions meanwhile. */
  delete(words: readonly string[], kept = 0): void {
    const isCopy = isRule(words)
    while (this.rules.filter(isCopy).length > kept) {
      this.commands.push(['-D', 'FORWARD', ...words])
      this.rules.splice(this.rules.findIndex(isCopy), 1)
    }
  }
}
