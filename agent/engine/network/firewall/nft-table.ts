import type { NftTable } from '#model/firewall/nft-filters.js'
import type { Nft } from '../../kernel/nft.js'

/** Reads a table of another program. Undefined if it is dormant. */
export function readNftTable(nft: Pick<Nft, 'list' | 'text'>, family: string, name: string): NftTable | undefined {
  const place = `${family} ${name}`
  // Sets of banned addresses may be huge, and no address of a client matters here.
  const terse = { withElements: false }
  // nft 1.0.6 garbles the JSON of a table with flags, so only its chains are read in that form.
  const text = nft.text(`list table ${place}`, terse)
  if (/^\tflags .*\bdormant\b/m.test(text)) return undefined
  const names = [...text.matchAll(/^\tchain (\S+) \{\n(?!\t\})/gm)].map(([, chain = '']) => chain)
  const readRules = (chain: string): unknown[][] =>
    nft.list(`list chain ${place} ${chain}`, terse).flatMap(({ rule }) => (rule ? [rule.expr] : []))
  return {
    chains: new Map(names.map((chain) => [chain, readRules(chain)])),
    readElements: (kind, set) => nft.list(`list ${kind} ${place} ${set}`).flatMap((one) => one[kind]?.elem ?? []),
  }
}
