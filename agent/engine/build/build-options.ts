import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import type { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { BuildMessage, BuildOptions } from '#model/engine-api/build.js'
import type { Engine } from '../containers/engine.js'
import type { ImageGate } from '../image/image-gate.js'
import type { ImageStore } from '../image/image-store.js'
import type { BuildGroup } from '../runtime/cgroup/build-group.js'
import type { BuildCache } from './cache/build-cache.js'
import type { ImageDigests } from './copy/copy-source.js'
import type { BuildFiles } from './copy/file-work.js'
import type { Proxies } from '#registry/proxies.js'
import type { BuildSessions } from './context/session.js'

/** The options of one run. */
export interface RunOptions extends BuildOptions {
  /** Fail with `NotCachedError` at the first step that is not cached. The context has no files then. */
  onlyCached?: boolean
}

/** A run with `onlyCached` came to something that takes work. */
export class NotCachedError extends Error {
  constructor() {
    super('a step of the build is not cached')
  }
}

/** Resolves when the client keeps up. */
export type Emit = (message: BuildMessage) => Promise<void>

/** The parts that a build needs. */
export interface BuildDeps {
  engine: Engine
  /** The engine's, for commands that run without a container. */
  builds?: BuildGroup
  store: ImageStore
  /** Every image from outside of the build passes it. The containers of steps are not checked again. */
  gate: ImageGate
  ids: IdSource
  clock: Clock
  cache: BuildCache
  /** Lets all builds add the images of equal steps one after another. */
  commits: KeyedSequencer
  sessions: BuildSessions
  digests: ImageDigests
  files: BuildFiles
  /** How the daemon downloads files. */
  proxies: Proxies
  /** The directory for build contexts. */
  folder: string
  /** The number of stages of a build that run in parallel. */
  stagesAtOnce: number
}

/** Pulls a missing image. */
export type Pull = (
  name: string,
  platform: string | undefined,
  progress: (message: BuildMessage) => void,
  signal: AbortSignal,
) => Promise<void>
