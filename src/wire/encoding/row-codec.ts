/* A leader sends the rows of its store as it has them. If it is not upgraded yet, they may have any stored form. */
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { codec, type Codec, type GeneratedType } from './codec.js'

/** For a message that is a row of this table. */
export function rowCodec<Row extends object>(table: string, type: GeneratedType): Codec<Row> {
  const plain = codec<Row>(type)
  return { ...plain, decode: (bytes) => upgradeRow(table, plain.decode(bytes)) }
}

/** For a part of a list of rows. */
export function rowsCodec<Row extends object>(table: string, type: GeneratedType): Codec<{ items: Row[] }> {
  return upgradingCodec<{ items: Row[] }>(type, (part) => {
    part.items = upgradeRows(table, part.items)
  })
}

/** For a message that contains rows. `upgrade` replaces them in the decoded message, which nobody else has yet. */
export function upgradingCodec<T extends object>(type: GeneratedType, upgrade: (message: T) => void): Codec<T> {
  const plain = codec<T>(type)
  return {
    ...plain,
    decode(bytes) {
      const message = plain.decode(bytes)
      upgrade(message)
      return message
    },
  }
}

export function upgradeRows<Row extends object>(table: string, rows: readonly Row[]): Row[] {
  return rows.map((row) => upgradeRow(table, row))
}
