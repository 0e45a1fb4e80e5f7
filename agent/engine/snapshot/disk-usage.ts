import { lstatSync } from 'node:fs'
import { TimeSlice } from '#base/time-slice.js'
import { ChangingTree } from './changing-tree.js'
import { ignoreVanished } from './pack-file.js'
import { osPath, type ByteString } from './paths.js'

/**
 * The size of all files below a directory, each inode once, as `docker ps -s` counts. A container may change them, and
 * what disappears is not counted.
 */
export async function diskUsage(folder: string): Promise<number> {
  using tree = ignoreVanished(() => new ChangingTree(folder))
  if (!tree) return 0
  const slice = new TimeSlice()
  const seen = new Set<bigint>()
  const todo: ByteString[] = ['']
  let total = 0
  for (let at = todo.pop(); at !== undefined; at = todo.pop()) {
    const names = tree.names(at)
    // The path stays valid, because the tree is not used until the next directory.
    const folder = tree.folder(at)
    for (const name of folder === undefined ? [] : names) {
      const stat = lstatSync(osPath(`${folder}/${name}`), { bigint: true, throwIfNoEntry: false })
      if (stat?.isDirectory()) todo.push(at === '' ? name : `${at}/${name}`)
      if (stat?.isFile() && (stat.nlink === 1n || !seen.has(stat.ino))) {
        if (stat.nlink > 1n) seen.add(stat.ino)
        total += Number(stat.size)
      }
      const pause = slice.pause()
      if (pause) await pause
    }
  }
  return total
}
