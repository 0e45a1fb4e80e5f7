/** Marks a copy of a stack that can reach nobody. It ends when the stack is removed. */
export interface StackSeal {
  /** The name of the stack that it is a copy of. */
  original: string
  /** The copy only tests a backup. It yields to other tasks, and the leader removes it. */
  isDrill: boolean
}

/** The name of a drill's copy. `id` is a new object id. */
export function drillCopyNameOf(id: string): string {
  return `skep-backup-test-${id.slice(-8)}`
}

export function isDrillCopyName(stack: string): boolean {
  return /^skep-backup-test-[0-9a-z]{8}$/.test(stack)
}
