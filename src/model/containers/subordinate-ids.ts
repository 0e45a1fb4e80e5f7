import { invalid } from '#base/errors.js'
import type { IdRange } from './id-mapping.js'

/** One line of /etc/subuid or /etc/subgid (subuid(5)): ids of the host that a user may give to user namespaces. */
export interface SubordinateIds {
  /** The user's name or number. */
  owner: string
  first: number
  count: number
}

/** Ids are 32 bits wide, and the last one means "no change" in system calls. */
export const idMax = 0xffff_fffe
/** The kernel's limit for the ranges of a namespace (user_namespaces(7)). */
const rangesMax = 340

/** Parses such a file. `path` is for the error. Throws `invalid` with the line of a mistake. */
export function parseSubordinateIds(text: string, path: string): SubordinateIds[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.trim() === '' || line.startsWith('#')) return []
    const [, owner = '', first = '', count = ''] = /^([^:]+):(\d{1,10}):(\d{1,10})\s*$/.exec(line) ?? []
    const one = { owner, first: Number(first), count: Number(count) }
    if (owner === '' || one.first + one.count - 1 > idMax)
      throw invalid(`${path}, line ${index + 1}: ${JSON.stringify(line)} is not NAME:FIRST:COUNT with ids of 32 bits`)
    return one.count === 0 ? [] : [one]
  })
}

/**
 * The ids of one user as the ids of a user namespace: its ranges one after another, the lowest first, as in Docker.
 * `owners` are the names and numbers that count. Throws `invalid` if there are none, or too many.
 */
export function idRangesOf(all: readonly SubordinateIds[], owners: readonly string[], path: string): IdRange[] {
  const own = all
    .filter(({ owner }) => owners.includes(owner))
    .sort((a, b) => a.first - b.first)
    // The same ids may be listed for the user's name and for its number.
    .filter(({ first }, index, sorted) => index === 0 || first >= endOf(sorted[index - 1]))
  const name = owners[0] ?? ''
  if (own.length === 0)
    throw invalid(`${path} has no ids for ${name}: add a line such as "${name}:${freeIds(all, 65_536)}:65536"`)
  if (own.length > rangesMax) throw invalid(`${path} has more than ${rangesMax} ranges for ${name}`)
  let inside = 0
  return own.map(({ first, count }) => {
    const range = { inside, outside: first, count }
    inside += count
    return range
  })
}

const endOf = (ids?: SubordinateIds): number => (ids ? ids.first + ids.count : 0)

/** Where useradd(8) starts by default, too. */
const firstSubordinateId = 100_000

/** The first of `count` ids from `from` on that nobody has. */
export function freeIds(all: readonly SubordinateIds[], count: number, from = firstSubordinateId): number {
  let free = from
  for (const { first, count: taken } of [...all].sort((a, b) => a.first - b.first))
    if (first < free + count) free = Math.max(free, first + taken)
  return free
}

/** The first of `count` ids of a user that no namespace in `taken` has. Undefined if there are none. */
export function unusedIds(
  own: readonly SubordinateIds[],
  taken: readonly IdRange[],
  count: number,
): number | undefined {
  const used = taken.map(({ outside, count: size }) => ({ owner: '', first: outside, count: size }))
  for (const { first, count: size } of own) {
    const free = freeIds(used, count, first)
    if (free + count <= first + size) return free
  }
  return undefined
}
