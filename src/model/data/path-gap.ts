import { joinWords } from '#base/words.js'

/** The state of a path on a node. A `directory` is on its own disk, a `share` is not, and both have contents. */
export type PathState = 'missing' | 'empty' | 'file' | 'directory' | 'share' | 'unknown'

/** The most paths of one question, and the time after which a node calls a path `unknown`. */
export const askedPathsMax = 200
export const pathAnswerWithinMs = 5_000

/** A reason why a task that binds the path must not go to a node. */
export interface PathGap {
  path: string
  /**
   * - `missing`: the node lacks it.
   * - `empty`: the task would get an empty directory, while another node has contents.
   * - `elsewhere`: the task has written its data on the node `holder`, whatever this node has.
   * - `silent`: the node or its file server has not answered.
   */
  cause: 'missing' | 'empty' | 'elsewhere' | 'silent'
  /** The node whose directory can become a volume. */
  holder?: string
  /** The slots that it concerns. Empty for all. */
  slots: number[]
}

/** Without gaps, the node is known to have all paths of the service. */
export interface PathFinding {
  serviceId: string
  gaps: PathGap[]
}

/** The quoted command that turns a directory of a node into a volume. */
export function adviseVolume(node: string, path: string): string {
  return `"skep volume move ${joinWords([`${node}:${path}`])} VOLUME"`
}

/** Returns the reason why the service cannot go to the node, and the remedy. Neither ends with a full stop. */
export function explainGap(service: string, node: string, { path, cause, holder }: PathGap): [string, string] {
  const toVolume = holder === undefined ? '' : `into a volume with ${adviseVolume(holder, path)}`
  const copy = `Copy it to ${node}${toVolume && `, or turn it ${toVolume}`}`
  const texts: Record<PathGap['cause'], [string, string]> = {
    missing: [`${service} binds ${path}, which ${node} lacks`, copy],
    empty: [`${service} binds ${path}, which would be empty on ${node}`, copy],
    elsewhere: [`${service} keeps its data in ${path} on ${holder}`, `Turn that directory ${toVolume}`],
    silent: [`${service} binds ${path}, and ${node} has not said whether it has that`, `Check ${node} and its mounts`],
  }
  return texts[cause]
}
