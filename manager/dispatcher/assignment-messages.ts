import type { AssignmentChange } from '#wire/dispatcher-service.js'

/** The approximate size of a message. Secrets and configs are large. */
const partBytesMax = 1024 * 1024
const partChangesMax = 100

/** A part of a complete set of assignments, or of changes to one. */
export interface SetMessage<Change> {
  type: 'complete' | 'incremental'
  appliesTo: string
  resultsIn: string
  changes: Change[]
  more: boolean
}

/** Numbers the sets that one stream sends, and cuts them into messages. */
export class AssignmentSequence<Change = AssignmentChange> {
  private sequence = 0

  /** `stream` distinguishes the numbers of one stream from those of another. */
  constructor(private readonly stream = '') {}

  /** The number of the last set that was sent. 0 before the first. */
  get last(): string {
    return `${this.stream}${this.sequence}`
  }

  /** The messages of a complete set, or of changes to the last one. There is at least one. */
  messages(type: SetMessage<Change>['type'], changes: readonly Change[]): SetMessage<Change>[] {
    const appliesTo = type === 'complete' ? '' : this.last
    this.sequence++
    const resultsIn = this.last
    const parts: Change[][] = [[]]
    let bytes = 0
    for (const change of changes) {
      const size = changes.length > 1 ? roughBytes(change) : 0
      const last = parts.at(-1) ?? []
      if (last.length > 0 && (last.length >= partChangesMax || bytes + size > partBytesMax)) {
        parts.push([change])
        bytes = size
      } else {
        last.push(change)
        bytes += size
      }
    }
    return parts.map((part, at) => ({ type, appliesTo, resultsIn, changes: part, more: at < parts.length - 1 }))
  }
}

/** By object, because thousands of tasks share a spec. */
const bytesOfSpecs = new WeakMap<object, number>()

/** The approximate size on the wire: texts and bytes as they are, a little for everything else. */
function roughBytes(value: unknown): number {
  if (typeof value === 'string') return value.length + 2
  if (typeof value !== 'object' || value === null) return 4
  if (value instanceof Uint8Array) return value.length + 4
  let bytes = 2
  for (const key in value) {
    const part: unknown = (value as Record<string, unknown>)[key]
    bytes += key === 'spec' && typeof part === 'object' && part !== null ? specBytes(part) : roughBytes(part)
  }
  return bytes
}

function specBytes(spec: object): number {
  let bytes = bytesOfSpecs.get(spec)
  if (bytes === undefined) bytesOfSpecs.set(spec, (bytes = roughBytes(spec)))
  return bytes
}
