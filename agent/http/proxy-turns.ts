import { speaksPlainHttp2, type Servers } from './proxy-backends.js'

type Entries = ReadonlyMap<string, string>

const knownEntries = new WeakMap<Servers, { slot: number; entries: [string, string][] }>()

/**
 * The entries of the map `turns`, by which the backends balance. For slot 7, where task `a` has weight 2 and `b` has 1:
 *
 *     7=a a   7=b b           the tasks that a sticky client may ask for
 *     7@a 10.254.0.2:80       for HTTP/2 without TLS: where to probe each task, followed by the key `7@`
 *     7:0 a   7:1 b   7:2 a   the task of each turn
 *     7 3                     the number of turns, which is last so that a worker gets it after them
 *
 * The only task of a slot also has the key `7=`, which spares its requests the counting of turns.
 */
export function turnEntries(
  servers: ReadonlyMap<number, Servers>,
  previous?: { servers: ReadonlyMap<number, Servers>; maps: { turns: Entries } },
): Entries {
  if (
    previous?.servers.size === servers.size &&
    [...servers].every(([slot, one]) => previous.servers.get(slot) === one)
  )
    return previous.maps.turns
  const entries = new Map<string, string>()
  for (const [slot, ofSlot] of servers) for (const [key, value] of entriesOf(slot, ofSlot)) entries.set(key, value)
  return entries
}

function entriesOf(slot: number, servers: Servers): [string, string][] {
  const known = knownEntries.get(servers)
  if (known?.slot === slot) return known.entries
  const turns = spreadTurns(servers)
  const entries: [string, string][] = []
  for (const [name, { target }] of servers)
    if (speaksPlainHttp2(target)) entries.push([`${slot}@${name}`, target.replace(/ .*/, '')])
  if (entries.length > 0) entries.push([`${slot}@`, '1'])
  for (const name of servers.keys()) entries.push([`${slot}=${name}`, name])
  for (const [turn, name] of turns.entries()) entries.push([`${slot}:${turn}`, name])
  if (servers.size === 1) for (const name of servers.keys()) entries.push([`${slot}=`, name])
  if (turns.length > 0) entries.push([String(slot), String(turns.length)])
  knownEntries.set(servers, { slot, entries })
  return entries
}

/** Lists each name as often as its weight says, at even distances. */
function spreadTurns(servers: Servers): string[] {
  return [...servers]
    .flatMap(([name, { weight }], index) =>
      Array.from({ length: weight }, (_, turn) => ({ name, position: (turn + index / servers.size) / weight })),
    )
    .sort((a, b) => a.position - b.position)
    .map(({ name }) => name)
}
