/**
 * A clone may lie below a private directory such as /root, and have the modes of the umask 077. So may Node.js. A process
 * without root's capabilities therefore gets copies of what it needs, and the originals keep their permissions.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, realpathSync, statSync, symlinkSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'

/** Copies a file or directory, so that everybody who can reach `target` may read it and run its programs. */
export function copyForAllUsers(source: string, target: string): string {
  cpSync(realpathSync(source), target, { recursive: true, dereference: true })
  execFileSync('chmod', ['-R', 'a+rX', target])
  return target
}

/** The path of a program or directory if every user can reach it, and otherwise that of a copy in `folder`. */
export function ensurePublic(path: string, folder: string): string {
  const real = realpathSync(path)
  return isPublic(real) ? real : copyForAllUsers(real, join(folder, basename(real)))
}

function isPublic(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0 && (path === dirname(path) || isPublic(dirname(path)))
}

/** Makes a directory for PATH in `folder`, from which every user can run this process's Node.js, and npm. */
export function makePublicNodeDirectory(folder: string): string {
  const bin = join(folder, 'node-bin')
  mkdirSync(bin)
  execFileSync('chmod', ['755', bin])
  // The npm in PATH may be a version manager's script, so ask it where its code is.
  const npm = execFileSync('npm', ['exec', '--offline', '-c', 'printenv npm_execpath'], { encoding: 'utf8' }).trim()
  const npmPackage = dirname(dirname(npm))
  symlinkSync(join(ensurePublic(npmPackage, folder), relative(npmPackage, npm)), join(bin, 'npm'))
  symlinkSync(ensurePublic(process.execPath, folder), join(bin, 'node'))
  return bin
}
