/** Items of a JSON list, with commas between them. */
export type EncodedItems = Buffer & { readonly isEncodedItems: true }

export function encodeItems(items: readonly [unknown, ...unknown[]]): EncodedItems {
  return Buffer.from(JSON.stringify(items).slice(1, -1)) as EncodedItems
}

/** A list in a large record that is written often. Its owner keeps the parts that do not change. */
export class EncodedList {
  constructor(readonly parts: readonly EncodedItems[]) {}
}

const comma = Buffer.from(',')

/** The JSON of a record, in parts to write one after another. Its own fields may be `EncodedList`s. */
export function encodeRecord(record: object): Buffer[] {
  const fields = Object.entries(record).flatMap(([name, value]: [string, unknown]): Buffer[][] => {
    const key = `${JSON.stringify(name)}:`
    if (value === undefined) return []
    if (!(value instanceof EncodedList)) return [[Buffer.from(key + JSON.stringify(value))]]
    return [[Buffer.from(`${key}[`), ...withCommas(value.parts.map((part) => [part])), Buffer.from(']')]]
  })
  return [Buffer.from('{'), ...withCommas(fields), Buffer.from('}')]
}

function withCommas(groups: readonly Buffer[][]): Buffer[] {
  return groups.flatMap((group, at) => (at === 0 ? group : [comma, ...group]))
}
