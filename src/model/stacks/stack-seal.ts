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

/** The name of the fork on which a deployment of the stack is rehearsed. `nonce` has six hexadecimal digits. */
export function rehearsalNameOf(stack: string, nonce: string): string {
  return `rehearsal-${nonce}-${stack}`
}

/** Returns the stack whose rehearsal has this name. Any other name is returned as it is. */
export function withoutRehearsal(stack: string): string {
  return stack.replace(/^rehearsal-[0-9a-f]{6}-(?=.)/, '')
}

export function isRehearsalName(stack: string): boolean {
  return withoutRehearsal(stack) !== stack
}
