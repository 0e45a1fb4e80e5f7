import type { Clock } from '#base/clock.js'
import type { EngineApi } from '#client/engine.js'

export interface OperationContext {
  api: EngineApi
  clock: Clock
  /** The command's variables, which lead to the credentials for registries. */
  environment: NodeJS.ProcessEnv
  /** The flags with which the command has chosen its daemon, such as `-H ssh://host`. */
  connectionFlags: readonly string[]
  /** Does what `skep stack rm --volumes` does. */
  removeStack: (stack: string) => Promise<void>
  /** Aborted when the page cancels the operation or loses its connection, and after the operation's end. */
  signal: AbortSignal
}

/** `write` is anything that changes something or runs a command. `--read-only` refuses it. */
export type Access = 'read' | 'write'

export interface Call<Input, Result> {
  kind: 'call'
  access: Access
  run(context: OperationContext, input: Input): Promise<Result>
}

export interface Stream<Input, Item, Sent> {
  kind: 'stream'
  access: Access
  /** `sent` has the values that the page sends while the stream runs. */
  run(context: OperationContext, input: Input, sent: AsyncIterable<Sent>): AsyncIterable<Item>
}

export type Operation = Call<unknown, unknown> | Stream<unknown, unknown, unknown>

export function defineCall<Result, Input = undefined>(
  access: Access,
  run: Call<Input, Result>['run'],
): Call<Input, Result> {
  return { kind: 'call', access, run }
}

/** Each item is one message that the page confirms, so a fast source yields batches. */
export function defineStream<Item, Input = undefined, Sent = never>(
  access: Access,
  run: Stream<Input, Item, Sent>['run'],
): Stream<Input, Item, Sent> {
  return { kind: 'stream', access, run }
}
