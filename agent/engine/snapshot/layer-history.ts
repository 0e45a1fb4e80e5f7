/** Where a writable layer comes from, if it was handed over. It is part of the layer's record, and moves with it. */
export interface LayerHistory {
  /** How often it was handed over. */
  moves: number
  /** The keys that had it, the latest first. */
  formerKeys: string[]
}

interface Recorded {
  /** The name of its directory. */
  id: string
  history?: LayerHistory
}

/** A successor names one of the last few holders, because it is created when its predecessor ends. */
const formerKeysMax = 8

export function historyAfterMove({ history }: Recorded, formerKey: string): LayerHistory {
  const formerKeys = [formerKey, ...(history?.formerKeys ?? [])].slice(0, formerKeysMax)
  return { moves: (history?.moves ?? 0) + 1, formerKeys }
}

/** The key that now has the layer which `key` had when it last ran. */
export function findHolder(records: ReadonlyMap<string, Recorded>, key: string): string | undefined {
  for (const [holder, { history }] of records) if (history?.formerKeys.includes(key)) return holder
  return records.has(key) ? key : undefined
}

/** The keys whose records still name a directory that they have handed over, because the daemon ended in between. */
export function listOutdatedKeys(records: ReadonlyMap<string, Recorded>): string[] {
  const latest = new Map<string, number>()
  for (const { id, history } of records.values()) latest.set(id, Math.max(latest.get(id) ?? 0, history?.moves ?? 0))
  return [...records].flatMap(([key, { id, history }]) => ((history?.moves ?? 0) < (latest.get(id) ?? 0) ? key : []))
}
