/** The answer of `GET /skep/v1/operations` has one of these for each stack. Times are in RFC 3339. */
export interface StackOperationsJson {
  Stack: string
  Running: OperationJson[]
  /** The operation that has ended last. A scaling does not count, and none is from before the stack's removal. */
  Last?: OperationJson
  /** Set while the stack runs as a restore has left it: the moment with the code and data from before. */
  UndoMoment?: string
  /** Set if the stack was removed, and the caller can bring it back. */
  Removed?: { Time: string; KeptUntil: string }
  /** It changes when the stack gains or loses a snapshot or backup, so that a client knows when to list the moments again. */
  MomentsVersion: string
}

export interface OperationJson {
  /** It stays the same from the start to the verdict. */
  ID: string
  /** A `copy` is a restore under another name, or a fork. */
  Kind: 'restore' | 'copy' | 'deployment' | 'snapshot' | 'backup' | 'test' | 'move' | 'build' | 'recovery'
  State: 'running' | 'done' | 'failed' | 'cancelled'
  /** Sentences with the progress or the verdict, one or more in a line. They have no output of tasks. */
  Message: string
  /** The name of its author, the same as in the stack's history. */
  By?: string
  /** When it has ended, or begun if it still runs. */
  Time?: string
  /** Present while it copies a known amount. */
  Progress?: { DoneBytes: number; TotalBytes: number }
  /** Set while `DELETE /skep/v1/stacks/{name}/restore` ends it. */
  IsCancellable?: boolean
  /** The moment or the revision that leads back to the stack as it was before. */
  Undo?: { Moment: string } | { Revision: number }
}
