import type { BuildMessage } from '../engine-api/build.js'

/** The result of a step: one of the file systems that it makes. */
export interface GraphInput {
  /** The index of the step in the graph. */
  step: number
  output: number
}

/** A build as a graph of operations (LLB: github.com/moby/buildkit, solver/pb/ops.proto). */
export interface BuildGraph {
  /** Each after the steps that it needs. */
  steps: readonly GraphStep[]
  /** Undefined for an empty graph, whose result has no files. */
  result: GraphInput | undefined
}

/** The parts that a graph needs from its client. */
export interface GraphClient {
  /** Gets the files of a source, and returns the id of an image with them. */
  source: (step: GraphStep, emit: (message: BuildMessage) => Promise<void>, signal: AbortSignal) => Promise<string>
  /** Decodes a graph that another step made. Throws `invalid`. */
  decode: (data: Uint8Array) => BuildGraph
}

export interface GraphStep {
  /** The digest of the operation with all its inputs. */
  digest: string
  /** For the progress. */
  name: string
  ignoreCache: boolean
  inputs: readonly GraphInput[]
  /** `linux/arm64` */
  platform?: string
  operation: GraphOperation
}

export type GraphOperation =
  | GraphSource
  | GraphCommand
  | { kind: 'file'; actions: readonly FileAction[] }
  /** Indexes of inputs, the lowest first. */
  | { kind: 'merge'; inputs: readonly number[] }
  /** Indexes of inputs. -1 has no files. */
  | { kind: 'diff'; lower: number; upper: number }
  /** A graph in a file of an input. */
  | { kind: 'build'; input: number; path: string }
  | { kind: 'passthrough'; outputs: readonly number[] }

export interface GraphSource {
  kind: 'source'
  /** `docker-image://NAME`, `local://NAME`, `git://...`, `https://...`, `oci-layout://...` */
  identifier: string
  attributes: Readonly<Record<string, string>>
}

export interface GraphCommand {
  kind: 'command'
  words: readonly string[]
  environment: readonly string[]
  folder: string
  user: string
  hostName: string
  /** `name:address` */
  extraHosts: readonly string[]
  ulimits: readonly { Name: string; Soft: number; Hard: number }[]
  cgroupParent: string
  network: 'default' | 'host' | 'none'
  exitCodes: readonly number[]
  mounts: readonly GraphMount[]
  secretVariables: readonly { id: string; name: string; required: boolean }[]
  devices: readonly { name: string; required: boolean }[]
}

export interface GraphMount {
  type: 'bind' | 'cache' | 'tmpfs' | 'secret' | 'ssh'
  /** The index of an input, or -1. */
  input: number
  /** The index of an output, or -1. */
  output: number
  /** A path in the input. */
  selector: string
  target: string
  readOnly: boolean
  id: string
  sharing: 'shared' | 'private' | 'locked'
  sizeBytes: number
  uid: number
  gid: number
  mode: number
  required: boolean
}

/** The user and group of new files: names are those in an input's file system. */
export interface FileOwner {
  /** A name or a number. */
  user?: string
  group?: string
  /** The input with the names. -1 if there are none. */
  input: number
}

/** An action on a file system. Inputs with an index after the inputs of the step are results of earlier actions. */
export interface FileAction {
  input: number
  secondaryInput: number
  /** The index of the step's output, or -1. */
  output: number
  change: FileChange
}

export type FileChange = { owner?: FileOwner; timestampMs?: number } & (
  | { kind: 'mkdir'; path: string; mode: number; parents: boolean }
  | { kind: 'mkfile'; path: string; mode: number; data: Uint8Array }
  | { kind: 'symlink'; path: string; target: string }
  | { kind: 'rm'; path: string; mayBeMissing: boolean; wildcards: boolean }
  | FileCopy
)

export interface FileCopy {
  kind: 'copy'
  from: string
  to: string
  /** `0644` or `u+x`. '' keeps the modes. */
  mode: string
  contentOnly: boolean
  unpack: boolean
  makeParents: boolean
  wildcards: boolean
  mayMatchNothing: boolean
  includes: readonly string[]
  excludes: readonly string[]
}
