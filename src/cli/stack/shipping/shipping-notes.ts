import { posix } from 'node:path'
import { listSome } from '#base/list-some.js'
import { shownPathOf, type ShippedTree } from './shipped-tree.js'

/** Editors, desktops and interpreters leave these behind, and no service misses them. */
const litter = /(^|\/)(\.DS_Store|Thumbs\.db|\.idea|\.vscode|__pycache__)$|(\.py[co]|\.sw[op]|~)$/

/** Sentences for the plan about what a container will miss. `isCovered` tells whether another mount takes a path's place. */
export function describeGaps(tree: ShippedTree, isCovered: (below: string) => boolean): string[] {
  const { ignored, special, leavingLinks } = tree.remarks
  const describe = (all: readonly string[], sentence: (paths: string) => string): string[] => {
    const paths = all.filter((one) => !isCovered(one)).map((one) => shownPathOf(tree, one))
    return paths.length === 0 ? [] : [sentence(listSome(paths.sort()))]
  }
  return [
    ...describe(
      ignored.filter((one) => !litter.test(one)),
      (paths) =>
        `What git ignores is not shipped: ${paths}. If a service needs such a path, give it a mount of its own`,
    ),
    ...describe(
      special,
      (paths) => `Sockets, FIFOs and devices are not shipped: ${paths}. Keep them in a volume or tmpfs`,
    ),
    ...describe(
      leavingLinks,
      (paths) =>
        `Links that leave ${tree.written} are shipped without their targets: ${paths}. Unless the container has a target, replace the link with a copy`,
    ),
  ]
}

/** Whether each use of a shipped directory has a further mount at a path below it. */
export function isCoveredIn(uses: readonly { target: string; others: readonly string[] }[], below: string): boolean {
  return uses.every(({ target, others }) => others.some((one) => posix.resolve(one) === posix.resolve(target, below)))
}
