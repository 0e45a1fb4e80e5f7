import { StatusError } from '#base/errors.js'
import type { DeployOrder, DeployResult, RenderedStack } from '#model/stacks/checkout.js'
import type { Repository, SourceSettings } from '#model/stacks/stack-source.js'

/**
 * Runs git on the leader's host. Every call has a timeout. An `invalid` error is permanent for the same commit and
 * settings, and other errors may be temporary. Errors contain no credentials, and no values of variables.
 */
export interface GitHost {
  /** Asks once for the commits of all these branches. The answer lacks those that do not exist. */
  readBranchCommits(
    repository: Repository,
    branches: readonly string[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, string>>
  /** Fetches the newest commit of the branch. The signal also ends the work on the checkout. */
  checkOut(request: CheckoutRequest, signal: AbortSignal): Promise<Checkout>
}

export interface CheckoutRequest {
  stack: string
  settings: SourceSettings
  /** The stack has the defaults of `skep deploy`, so its project's paths are shipped. */
  hasDefaults?: boolean
  /** The branch's commit at the last poll. Its length tells which kind of ids the repository has. */
  polledCommit: string
  /** Whether a submodule may come from another host than the repository. */
  mayDownload: (host: string) => boolean
}

export interface Checkout extends AsyncDisposable {
  commit: string
  subject: string
  render(): Promise<RenderedStack>
  /**
   * Builds and plans as the stack's git follower, and applies the plan with this commit unless it needs approval.
   * `onOutput` gets whole lines of plain text without stored values.
   */
  deploy(order: DeployOrder, onOutput: (lines: string) => void): Promise<DeployResult>
}

/** An image cannot be built. Other `invalid` errors of a deployment are about its plan. */
export class BuildFailure extends StatusError {
  constructor(message: string) {
    super('invalid', message)
  }
}
