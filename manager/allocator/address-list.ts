import { familyOf } from '#model/networks/address-text.js'
import { addressNumber, addressText } from '#model/networks/subnet.js'

/**
 * Sets of addresses in a short form for the store: single addresses and runs, as in
 * `['10.1.0.1-10.1.0.200', '10.1.0.207']`.
 */

interface Run {
  family: 4 | 6
  first: bigint
  last: bigint
}

function parseRun(text: string): Run {
  const [first = '', last = first] = text.split('-')
  return { family: familyOf(first) === 6 ? 6 : 4, first: addressNumber(first), last: addressNumber(last) }
}

function runText({ family, first, last }: Run): string {
  return first === last ? addressText(family, first) : `${addressText(family, first)}-${addressText(family, last)}`
}

const holds = (run: Run, one: Run): boolean =>
  run.family === one.family && run.first <= one.first && one.last <= run.last

export function hasAddress(list: readonly string[], address: string): boolean {
  const one = parseRun(address)
  return list.some((text) => holds(parseRun(text), one))
}

export function withAddress(list: readonly string[], address: string): string[] {
  const joined = parseRun(address)
  const others = list.filter((text) => {
    const { family, first, last } = parseRun(text)
    if (family !== joined.family || first > joined.last + 1n || last < joined.first - 1n) return true
    if (first < joined.first) joined.first = first
    if (last > joined.last) joined.last = last
    return false
  })
  return [...others, runText(joined)]
}

export function withoutAddress(list: readonly string[], address: string): string[] {
  const one = parseRun(address)
  return list.flatMap((text) => {
    const run = parseRun(text)
    if (!holds(run, one)) return [text]
    const parts = [
      { ...run, last: one.first - 1n },
      { ...run, first: one.last + 1n },
    ]
    return parts.filter(({ first, last }) => first <= last).map(runText)
  })
}

export function addressesIn(list: readonly string[]): string[] {
  return list
    .map(parseRun)
    .flatMap(({ family, first, last }) =>
      Array.from({ length: Number(last - first) + 1 }, (_, at) => addressText(family, first + BigInt(at))),
    )
}
