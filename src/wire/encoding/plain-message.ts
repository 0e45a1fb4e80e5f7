import { isShared } from './shared-messages.js'

type Plain = Record<string, unknown>

/** Shorter byte fields are always copied. */
const viewBytesMin = 64 * 1024

/** Where the prototype of a message type keeps its `Converter`. */
const converter = Symbol('converter')
type Converter = (message: object) => Plain

/**
 * Converts a message as protobufjs has decoded it into a value of the model: a plain object in which lists, maps and
 * scalars that are not `optional` are always present. Throws for a number that is not safe.
 */
export function toPlain(message: object): Plain {
  const convert = (message as { [converter]?: Converter })[converter]
  return (convert ?? addConverter(Object.getPrototypeOf(message) as object))(message)
}

let copiesBytes = true

/** As `toPlain`, with byte fields that are views of the decoded bytes. A copy of each would be a buffer to collect. */
export function plainWithViews(message: object): Plain {
  copiesBytes = false
  try {
    return toPlain(message)
  } finally {
    copiesBytes = true
  }
}

/**
 * Writes a function for one type of message, as protobufjs does for decoding. A loop over the names of the fields takes
 * three times as long, and its objects need more memory. The names come from our own .proto files.
 *
 * pbjs puts the default of every field on the prototype: null if it may be absent, the zero value for other scalars.
 */
function addConverter(prototype: object): Converter {
  const lines = Object.entries(prototype)
    .filter(([, zero]) => typeof zero !== 'function')
    .map(([name, zero]: [string, unknown]) => {
      const field = `[${JSON.stringify(name)}]`
      if (typeof zero === 'string' || typeof zero === 'boolean') return `this${field} = message${field}`
      if (typeof zero === 'number') return `this${field} = safe(message${field})`
      return `if (message${field} != null) this${field} = plainValue(message${field})`
    })
  const make = new Function('safe', 'plainValue', `return function (message) {\n${lines.join('\n')}\n}`)
  const Value = make(requireSafeInteger, plainValue) as { new (message: object): Plain; prototype: object }
  Value.prototype = Object.prototype
  const convert: Converter = isShared(prototype)
    ? once((message) => new Value(message))
    : (message) => new Value(message)
  Object.defineProperty(prototype, converter, { value: convert })
  return convert
}

/** For messages that are part of several others, which then share the value too. */
function once(convert: Converter): Converter {
  const known = new WeakMap<object, Plain>()
  return (message) => {
    let value = known.get(message)
    if (!value) known.set(message, (value = convert(message)))
    return value
  }
}

function plainValue(value: unknown): unknown {
  if (typeof value === 'number') return requireSafeInteger(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) {
    const first: unknown = value[0]
    return typeof first === 'object' || typeof first === 'number' ? value.map(plainValue) : value
  }
  if (value instanceof Uint8Array) return copiesBytes ? ownBytes(value) : value
  if (Object.getPrototypeOf(value) !== Object.prototype) return toPlain(value)
  // In a map, all values are scalars, or all are messages.
  for (const key in value) {
    const map = value as Plain
    map[key] = plainValue(map[key])
  }
  return value
}

/** A copy, because a short value would keep the whole buffer in memory. For most of a long buffer, a view of it. */
function ownBytes({ buffer, byteOffset, length }: Uint8Array): Uint8Array {
  const view = new Uint8Array(buffer, byteOffset, length)
  return length >= viewBytesMin && length * 2 >= buffer.byteLength ? view : new Uint8Array(view)
}

/** 64-bit numbers are safe integers here. A larger one means damage. */
function requireSafeInteger(value: number): number {
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) throw new RangeError(`number ${value} is out of range`)
  return value
}
