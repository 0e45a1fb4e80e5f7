import { encodeBuild, type BuildJson, type SourceBuild } from './source-build.js'
import { encodeSourceSummary, type SourceSummary, type SourceSummaryJson } from './stack-source.js'

/** Starts to follow, or changes `SourceSettings`. What is absent or an empty list stays, but a new URL drops the credentials. */
export interface SourceChange {
  stack: string
  url?: string
  branch?: string
  directory?: string
  files: string[]
  username?: string
  password?: string
  caCertificate?: string
  hostKeys: string[]
  /** A new token drops those that were named for the old one. */
  submodules?: string[]
  /** They are added to those that the stack has. */
  variables: Record<string, string>
  removedVariables: string[]
}

/** Asks for a look at the repository now. */
export interface SyncRequest {
  stack: string
  /** Builds and deploys the newest commit, even if it was deployed before or has failed. */
  force: boolean
  /** The id of the waiting plan that a person agrees to. */
  approvedPlan?: string
}

/** A source for the stack's deployers. It has no credential and no variable's value. */
export interface SourceDetails {
  summary: SourceSummary
  /** The Compose files that were asked for, and those that were read for the newest commit. */
  files: string[]
  readFiles?: string[]
  submodules?: string[]
  variables: string[]
  /** The public key. Empty for HTTPS. */
  deployKey: string
  /** As in `StackSource`. */
  request: number
  answered: number
  /** The state is about this commit. Both are empty until one is read. */
  newestCommit: string
  subject: string
  /** The reason for the state, the plan that waits, or the warnings of the deployment. */
  message: string
  planId: string
  /** The revision that has the newest commit's content. */
  revision?: number
  builds: SourceBuild[]
  isHeld?: boolean
  /** The problems of services that are down or keep failing, while the state is `up to date`. */
  outages: { message: string; remedy: string }[]
}

/** The body of `POST /skep/v1/stacks/{name}/source`. */
export interface SourceChangeJson {
  URL?: string
  Branch?: string
  Directory?: string
  Files?: string[]
  Username?: string
  Password?: string
  CACertificate?: string
  HostKeys?: string[]
  Submodules?: string[]
  Variables?: Record<string, string>
  RemoveVariables?: string[]
}

/** A `SourceDetails` in the API's JSON. */
export interface SourceJson extends SourceSummaryJson {
  Files: string[]
  /** The Compose files that were read for the newest commit. `Files` has those that were asked for. */
  ReadFiles?: string[]
  Submodules?: string[]
  Variables: string[]
  DeployKey: string
  /** The state answers a request once `Answered` has reached the `Request` of that request's response. */
  Request: number
  Answered: number
  NewestCommit: string
  Subject: string
  Message: string
  PlanID: string
  Revision?: number
  /** The oldest first. */
  Builds: BuildJson[]
  IsHeld?: boolean
  Outages?: { Message: string; Remedy: string }[]
}

export function encodeSource(source: SourceDetails): SourceJson {
  return {
    ...encodeSourceSummary(source.summary),
    Files: source.files,
    ReadFiles: source.readFiles ?? [],
    Submodules: source.submodules ?? [],
    Variables: source.variables,
    DeployKey: source.deployKey,
    Request: source.request,
    Answered: source.answered,
    NewestCommit: source.newestCommit,
    Subject: source.subject,
    Message: source.message,
    PlanID: source.planId,
    Builds: source.builds.map(encodeBuild),
    ...(source.revision !== undefined && { Revision: source.revision }),
    ...(source.isHeld && { IsHeld: true }),
    ...(source.outages.length > 0 && {
      Outages: source.outages.map(({ message, remedy }) => ({ Message: message, Remedy: remedy })),
    }),
  }
}
