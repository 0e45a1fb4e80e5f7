import { createHash } from 'node:crypto'
import { invalid } from '#base/errors.js'
import type { Annotations } from '#model/object.js'
import { shortName } from '#model/stacks/stack.js'

const digestLength = 8
/** Services and networks may have 63 characters, and secrets and configs 64. */
export const objectNameLengthMax = 63

/** Gives the objects of one kind distinct names that begin with the copy's. The same input gives the same names. */
export class CopyNames {
  private readonly given = new Map<string, string>()
  private readonly taken = new Set<string>()

  /** Of `names`, those of the stack choose first. So `shop_data` becomes `copy_data`, also beside an external `data`. */
  constructor(
    private readonly original: string,
    private readonly copy: string,
    private readonly lengthMax: number,
    names: readonly string[],
  ) {
    const copyLengthMax = lengthMax - digestLength - 1
    if (copy.length > copyLengthMax)
      throw invalid(`the name ${copy} is too long for a copy: use at most ${copyLengthMax} characters`)
    for (const name of names) if (name.startsWith(`${original}_`)) this.of(name)
  }

  /** `stem` is the part after the copy's name. */
  of(name: string, stem = shortName(this.original, name)): string {
    let next = this.given.get(name)
    if (next !== undefined) return next
    next = `${this.copy}_${stem}`
    // The store finds names regardless of case.
    if (next.length > this.lengthMax || this.taken.has(next.toLowerCase()))
      next =
        next.slice(0, this.lengthMax - digestLength) +
        createHash('sha256').update(name).digest('hex').slice(0, digestLength)
    this.given.set(name, next)
    this.taken.add(next.toLowerCase())
    return next
  }
}

/**
 * Fills the original service's name and labels into a template, and leaves the rest to the task. The data of a cluster's
 * member has the names of the members in it, so `{{.Service.Name}}-{{.Task.Slot}}` must still give `shop_db-1`.
 */
export function pinTemplate(text: string, { name, labels }: Annotations): string {
  const quoteLabel = (_: string, label: string): string => JSON.stringify(labels[label] ?? '')
  return text.replaceAll(/\{\{[^{}]*\}\}/g, (action) =>
    action
      .replaceAll(/\$?\.Service\.Name\b/g, JSON.stringify(name))
      .replaceAll(/index\s+\$?\.Service\.Labels\s+"([^"]*)"/g, quoteLabel)
      .replaceAll(/\$?\.Service\.Labels\.(\w+)/g, quoteLabel)
      .replace(/^\{\{\s*"([\w.-]*)"\s*\}\}$/, '$1'),
  )
}
