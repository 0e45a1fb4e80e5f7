import type { Box } from './box.js'

/** Asks a system for this many replicas of a version of the web server. Resolves when it has accepted that. */
export type Deploy = (replicas: number, version: string) => Promise<unknown>

/** An orchestrator on one host. */
export interface System {
  /** The heading of its figures. */
  name: string
  /** The paths of the programs that its box gets. Throws with the remedy if one is missing. */
  findPrograms(): Promise<string[]>
  /** Writes its configuration into the box. This is not measured. */
  configure?(box: Box): Promise<void> | void
  /** Starts its daemons and loads the images. An update replaces `parallelism` replicas at once. */
  start(box: Box, parallelism: number): Promise<Deploy>
}
