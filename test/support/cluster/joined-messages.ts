import type { EncodedMessage } from '#wire/encoding/encoded-message.js'

/** The messages of a client as a server receives them, where no connection joins their parts. */
export async function* joinedMessages(messages: AsyncIterable<EncodedMessage>): AsyncGenerator<Uint8Array> {
  for await (const message of messages) yield message instanceof Uint8Array ? message : Buffer.concat(message)
}
