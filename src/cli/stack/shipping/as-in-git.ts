import { closeSync, constants, openSync, readSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { archiveModeOf } from '#sys/portable-files.js'
import { withoutUmask } from './clone-umask.js'
import { listGitFiles } from './line-endings.js'
import { hasUsualOwner, type UsualOwners } from './shipped-archive.js'
import { attempt, localPathOf, shownPathOf, textOf, type ShippedFile, type ShippedTree } from './shipped-tree.js'

interface Clone {
  owners: UsualOwners
  /** See `findUsualMode`. */
  usualMode: number
  environment: NodeJS.ProcessEnv
}

/** A converted file is read at once. */
const textBytesMax = 64 * 1024 ** 2
const keyHeadBytes = 16 * 1024

/** The tree without what differs from clone to clone: the umask and the line endings. */
export async function asInGit(tree: ShippedTree, clone: Clone, isWritable: boolean): Promise<ShippedTree> {
  const isSingle = tree.files[0]?.stat.isFile() === true
  const [directory, only] = isSingle ? [dirname(tree.root), basename(tree.root)] : [tree.root, '.']
  const inGit = await listGitFiles(directory, only, clone.environment)
  const files = tree.files.map((file): ShippedFile => {
    const { stat } = file
    if (stat.isSymbolicLink()) return file
    const known = inGit.get((isSingle ? only : textOf(file.name)).normalize())
    const own = archiveModeOf(stat)
    let mode = hasUsualOwner(stat, clone.owners) ? withoutUmask(own, clone.usualMode) : own
    // Under the umask 077, a key looks like any other file, and its program may refuse one that others can read.
    const mayBeKey = mode !== own && (own & 0o077) === 0 && stat.isFile()
    if (mayBeKey && ((isSingle && !known) || isPrivateKey(tree, file))) mode = own
    // After `chmod 777`, a program may write whichever user it has changed to.
    mode &= isWritable && (own & ~clone.usualMode & 0o002) !== 0 ? 0o777 : 0o755
    const dropsCr = known?.hasAddedCr === true && stat.isFile() && stat.size <= textBytesMax
    return mode === (own & 0o755) && !dropsCr ? file : { ...file, mode, dropsCr }
  })
  return { ...tree, files }
}

/** RFC 7468, and OpenSSH's format. */
function isPrivateKey(tree: ShippedTree, { name }: ShippedFile): boolean {
  const flags = constants.O_RDONLY | constants.O_NONBLOCK
  const fd = attempt(shownPathOf(tree, textOf(name)), () => openSync(localPathOf(tree, name), flags))
  try {
    const head = Buffer.alloc(keyHeadBytes)
    return /^-----BEGIN [A-Z ]*PRIVATE KEY-----/m.test(head.toString('latin1', 0, readSync(fd, head)))
  } finally {
    closeSync(fd)
  }
}
