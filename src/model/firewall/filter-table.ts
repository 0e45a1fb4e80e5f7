/** The table `filter` of one program of iptables, as `iptables -S` prints it. See iptables(8). */

/** Docker's chain for an administrator's own rules. They come first, and so hold for skep's containers too. */
export const usersChain = 'DOCKER-USER'

/** One condition of a rule, such as `! -s 192.0.2.0/24`. */
export interface Condition {
  option: string
  values: string[]
  isNegated: boolean
}

export interface FilterRule {
  /** Without the names of modules and the comment. */
  conditions: Condition[]
  comment: string
  /** A verdict or a chain. Empty for a rule that only counts. */
  target: string
  /** Whether the target is a chain that does not return to this one. */
  isGoto: boolean
}

export interface FilterTable {
  /** The policy of each built-in chain, by the chain's name. */
  policies: ReadonlyMap<string, string>
  chains: ReadonlyMap<string, readonly FilterRule[]>
}

export function parseFilterTable(listing: string): FilterTable {
  const policies = new Map<string, string>()
  const chains = new Map<string, FilterRule[]>()
  for (const line of listing.split('\n')) {
    const [command, chain = '', ...words] = line.match(/"(?:\\.|[^"\\])*"|\S+/g) ?? []
    if (command === '-P') policies.set(chain, words[0] ?? '')
    if (command === '-P' || command === '-N') chains.set(chain, [])
    if (command === '-A') chains.get(chain)?.push(parseRule(words))
  }
  return { policies, chains }
}

export function parseRule(words: readonly string[]): FilterRule {
  const all: Condition[] = []
  for (const [at, word] of words.entries()) {
    // A comment of one word has no quotes, and may look like an option.
    const isValue = words[at - 1] === '--comment' || (word !== '!' && !word.startsWith('-'))
    if (isValue) all.at(-1)?.values.push(word.replace(/^"|"$/g, ''))
    else if (word !== '!') all.push({ option: word, values: [], isNegated: words[at - 1] === '!' })
  }
  // The options after the target are its own.
  const end = all.findIndex(({ option }) => option === '-j' || option === '-g')
  const [matches, jump] = end < 0 ? [all] : [all.slice(0, end), all[end]]
  return {
    conditions: matches.filter(({ option }) => option !== '-m' && option !== '--comment'),
    comment: matches.find(({ option }) => option === '--comment')?.values[0] ?? '',
    target: jump?.values[0] ?? '',
    isGoto: jump?.option === '-g',
  }
}

export function rulesOf({ chains }: FilterTable, chain: string): readonly FilterRule[] {
  return chains.get(chain) ?? []
}

/** Whether the rule sends all packets through the administrator's chain. */
export function isUsersJump({ conditions, target, isGoto }: FilterRule): boolean {
  return target === usersChain && conditions.length === 0 && !isGoto
}

/** Before its version 28, Docker ends the chain with a RETURN of its own. */
export function hasUsersRules(table: FilterTable): boolean {
  return rulesOf(table, usersChain).some(({ conditions, target }) => conditions.length > 0 || target !== 'RETURN')
}
