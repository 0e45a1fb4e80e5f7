/** The sentences of `skep migrate check` about one host, or about the swarms. */
export class Verdict {
  readonly breaks: string[] = []
  readonly lost: string[] = []
  /** The things that could not be examined. */
  readonly unknown: string[] = []
  /** Only these leave the exit code at 0. */
  readonly note: string[] = []

  get isClear(): boolean {
    return this.breaks.length + this.lost.length + this.unknown.length === 0
  }

  /** The tasks of one service have the same sentences. */
  get rows(): Record<string, string[]> {
    const { breaks, lost, unknown, note } = this
    return Object.fromEntries(
      Object.entries({ breaks, lost, unknown, note }).map(([label, sentences]) => [label, [...new Set(sentences)]]),
    )
  }
}
