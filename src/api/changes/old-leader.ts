import { kindOf, StatusError } from '#base/errors.js'

/** For `catch`: says what a leader lacks that does not know the call. */
export function explainOldLeader(lack: string): (thrown: unknown) => never {
  return (thrown) => {
    if (kindOf(thrown) !== 'unsupported') throw thrown
    throw new StatusError(
      'unsupported',
      `the leader of the swarm runs an older release of skep, which ${lack}: update the managers first`,
      { cause: thrown },
    )
  }
}
