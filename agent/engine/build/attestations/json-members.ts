import { invalid } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'

const State = { value: 0, firstItem: 1, key: 2, firstKey: 3, colon: 4, next: 5 } as const
type State = (typeof State)[keyof typeof State]

const [quote, backslash, comma, colon, open, close, openList, closeList] = Buffer.from('"\\,:{}[]')
/** A number or word at the start of a text. */
const scalar = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)/
const scalarLengthMax = 1024
const depthMax = 10_000

/**
 * The members of a JSON object as their own JSON (RFC 8259), each the last one of its name. Unlike `JSON.parse`, this
 * creates no values and lets others run in between, so it suits documents of many megabytes. Throws `invalid` for
 * damaged JSON. `what` names the document.
 */
export async function membersOf(data: Buffer, what: string): Promise<Map<string, Buffer>> {
  const damagedError = (at: number): Error => invalid(`${what} is damaged: it is not a JSON object (at byte ${at})`)
  const slice = new TimeSlice()
  const members = new Map<string, Buffer>()
  const around: (number | undefined)[] = []
  let state: State = State.value
  let name = ''
  let start = 0
  let at = skipSpace(data, 0)
  if (data[at] !== open) throw damagedError(at)
  for (; at < data.length; at = skipSpace(data, at)) {
    const pause = slice.pause()
    if (pause) await pause
    const byte = data[at]
    const first = state === State.firstItem || state === State.firstKey
    if ((first || state === State.next) && byte === (around.at(-1) === open ? close : closeList)) {
      around.pop()
      at++
      if (around.length === 0) {
        at = skipSpace(data, at)
        if (at < data.length) throw damagedError(at)
        return members
      }
      state = State.next
    } else if (state === State.next) {
      if (byte !== comma) throw damagedError(at)
      at++
      state = around.at(-1) === open ? State.key : State.value
      continue
    } else if (state === State.colon) {
      if (byte !== colon) throw damagedError(at)
      at = skipSpace(data, at + 1)
      if (around.length === 1) start = at
      state = State.value
      continue
    } else if (state === State.key || state === State.firstKey) {
      const end = byte === quote ? endOfString(data, at) : -1
      if (end < 0) throw damagedError(at)
      if (around.length === 1) name = JSON.parse(data.toString('utf8', at, end)) as string
      at = end
      state = State.colon
      continue
    } else if (byte === open || byte === openList) {
      if (around.push(byte) > depthMax) throw damagedError(at)
      at++
      state = byte === open ? State.firstKey : State.firstItem
      continue
    } else {
      const length =
        scalar.exec(data.toString('latin1', at, Math.min(at + scalarLengthMax, data.length)))?.[0].length ?? 0
      const end = byte === quote ? endOfString(data, at) : length > 0 ? at + length : -1
      if (end < 0) throw damagedError(at)
      at = end
      state = State.next
    }
    // A value has ended.
    if (around.length === 1) members.set(name, data.subarray(start, at))
  }
  throw damagedError(at)
}

function skipSpace(data: Buffer, from: number): number {
  let at = from
  for (let byte = data[at]; byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09; byte = data[at]) at++
  return at
}

/** The offset after a string that starts at `from`, or -1 if it is damaged. */
function endOfString(data: Buffer, from: number): number {
  for (let at = from + 1; at < data.length; at++) {
    const byte = data[at] as number
    if (byte === quote) return at + 1
    if (byte < 0x20) return -1
    if (byte !== backslash) continue
    const escape = data.toString('latin1', at + 1, Math.min(at + 6, data.length))
    if (!/^(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/.test(escape)) return -1
    at += escape.startsWith('u') ? 5 : 1
  }
  return -1
}
