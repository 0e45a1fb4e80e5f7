import { isMounted } from '#engine/kernel/mount.js'

/** The mount point in the text of fstab(5) that the path is at or below, and that has nothing mounted. */
export function findUnmountedDisk(fstab: string, path: string): string | undefined {
  return fstab
    .split('\n')
    .map((line) => /^\s*[^#\s]\S*\s+(\/\S+?)\/?\s/.exec(line)?.[1]?.replaceAll('\\040', ' '))
    .find((point) => point !== undefined && `${path}/`.startsWith(`${point}/`) && !isMounted(point))
}
