/** Two days have hundreds of incremental backups, so a table shows only the newest of those that follow each other. */
export function foldIncrementals<Row extends { Incremental?: boolean }>(
  newestFirst: readonly Row[],
): (Row & { folded: number })[] {
  const shown: (Row & { folded: number })[] = []
  for (const row of newestFirst) {
    const newer = shown.at(-1)
    if (row.Incremental && newer?.Incremental) newer.folded++
    else shown.push({ ...row, folded: 0 })
  }
  return shown
}

export const withFolded = (text: string, folded = 0): string => (folded > 0 ? `${text}, and ${folded} before it` : text)
