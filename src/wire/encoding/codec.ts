import { messageOf, StatusError } from '#base/errors.js'
import { skep } from '#wire/gen/skep.js'
import { asBuffer } from './encoded-message.js'
import { MessageReader } from './message-reader.js'
import { MessageWriter } from './message-writer.js'
import { toPlain, plainWithViews } from './plain-message.js'
import { shareMessages } from './shared-messages.js'

// The tasks of a service have these in common. The last three are most of the copy that each has of its networks.
// This has to happen before any codec exists, because a type keeps the converter that its first message got.
const { TaskSpec, Endpoint, Annotations, NetworkSpec, Ipam, Driver } = skep.v1
for (const type of [TaskSpec, Endpoint, Annotations, NetworkSpec, Ipam, Driver]) shareMessages(type)

/** Encodes and decodes one type of the model, or one message of an RPC. */
export interface Codec<T> {
  encode(value: T): Uint8Array
  /** As `encode`, in parts that follow one another. Long byte fields are shared with the value, not copied. */
  encodeParts(value: T): Uint8Array[]
  /** Throws `invalid` for bytes that are damaged or longer than the codec's limit. */
  decode(bytes: Uint8Array): T
}

/** The part of a generated message type of `gen/skep.js` that this file uses. */
export interface GeneratedType {
  readonly name: string
  encode(message: object, writer: MessageWriter): unknown
  decode(reader: MessageReader): object
}

/** One is enough, because encoding does not wait for anything. */
const writer = new MessageWriter()

/** Longer messages are refused undecoded. No valid message comes near. */
export const messageBytesMax = 16 * 1024 * 1024

/**
 * Converts between `T` and its message in `proto/`, which must have the same field names. Follows the rules of the
 * model: lists and maps are always present, scalars that are not `optional` have their zero value, and everything else
 * is absent if it was not sent. A decoded value shares memory with `bytes` only if it is most of it, so nobody may change
 * either.
 */
export function codec<T extends object>(type: GeneratedType, bytesMax = messageBytesMax): Codec<T> {
  return codecWith(type, bytesMax, toPlain)
}

/** As `codec`, for messages whose objects are kept by the thousand. */
export function storedCodec<T extends object>(type: GeneratedType): Codec<T> {
  return codecWith(type, messageBytesMax, toPlain, true)
}

/** As `codec`, for a message that only carries others: those share its memory, and are not kept. */
export function envelopeCodec<T extends object>(type: GeneratedType): Codec<T> {
  return codecWith(type, messageBytesMax, plainWithViews)
}

function codecWith<T extends object>(
  type: GeneratedType,
  bytesMax: number,
  convert: typeof toPlain,
  sharesIds = false,
): Codec<T> {
  const encoded = <Bytes>(value: T, finish: () => Bytes): Bytes => {
    try {
      // The generated encoder reads fields by name from any object.
      type.encode(value, writer)
      return finish()
    } finally {
      writer.restart()
    }
  }
  return {
    encode: (value) => encoded(value, () => writer.finish()),
    encodeParts: (value) => encoded(value, () => writer.parts()),
    decode(bytes) {
      if (bytes.length > bytesMax) {
        throw new StatusError(
          'invalid',
          `${type.name} message of ${bytes.length} bytes is over the limit of ${bytesMax}`,
        )
      }
      try {
        return convert(type.decode(new MessageReader(asBuffer(bytes), sharesIds))) as T
      } catch (thrown) {
        if (thrown instanceof StatusError) throw thrown
        throw new StatusError('invalid', `damaged ${type.name} message: ${messageOf(thrown)}`, { cause: thrown })
      }
    },
  }
}
