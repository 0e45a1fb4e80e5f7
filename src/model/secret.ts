import { decodeBase64 } from '#base/base64.js'
import type { ConfigId, SecretId } from './ids.js'
import { annotations, driver, type Meta } from './object.js'
import { bytes, text, type Kind } from './schema/kinds.js'
import { field, message, optional, type ModelOf } from './schema/message.js'

/** The limits of `data`. */
export const secretBytesMax = 500 * 1024
export const configBytesMax = 1000 * 1024

/** The content of a secret or config: base64 in JSON. */
function dataOf(what: 'secret' | 'config', bytesMax: number): Kind<Uint8Array, string> {
  return { ...bytes, fromJson: (value, path) => decodeBase64(text.fromJson(value, path), what, bytesMax) }
}

/** A user's settings for a secret. */
export const secretSpec = message('SecretSpec', {
  ...annotations,
  data: field(3, 'Data', dataOf('secret', secretBytesMax)),
  driver: optional(5, 'Driver', driver),
  templating: optional(4, 'Templating', driver),
})
export interface SecretSpec extends ModelOf<typeof secretSpec.fields> {}

/** A secret as the store has it. */
export interface Secret {
  id: SecretId
  meta: Meta
  spec: SecretSpec
  /** Created by skep itself, and hidden from users. */
  internal: boolean
  /** Whether a stack's file defines it. Absent if that was not recorded: see `isFromStackFile`. */
  isFromFile?: boolean
}

/** A user's settings for a config. */
export const configSpec = message('ConfigSpec', {
  ...annotations,
  data: field(3, 'Data', dataOf('config', configBytesMax)),
  templating: optional(4, 'Templating', driver),
})
export interface ConfigSpec extends ModelOf<typeof configSpec.fields> {}

/** A config as the store has it. */
export interface Config {
  id: ConfigId
  meta: Meta
  spec: ConfigSpec
  /** Whether a stack's file defines it. Absent if that was not recorded: see `isFromStackFile`. */
  isFromFile?: boolean
}
