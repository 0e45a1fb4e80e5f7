import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { readIfPresent } from '#sys/files.js'

/**
 * Generated files that are mounted in a container, where the user may edit them. A copy of the last generated text,
 * beside each file, shows what the user changed. Files are written in place, because the container has mounted the
 * inode.
 */

const keptPath = (path: string): string => `${path}.generated`
/** A container may write any amount into its file. This is the most that is read. */
const editedBytesMax = 16 * 1024 * 1024

/** Replaces the file at a start, whatever it contains. */
export function writeGenerated(path: string, text: string): void {
  writeFileSync(path, text)
  writeFileSync(keptPath(path), text)
}

/** Updates changed lines and keeps the user's. */
export function updateLines(path: string, text: string): void {
  const before = readKept(path)
  if (before === text) return
  if (before === undefined || statSync(path).size > editedBytesMax) writeFileSync(path, text)
  else writeFileSync(path, mergeLines(readFileSync(path, 'utf8'), before, text))
  writeFileSync(keptPath(path), text)
}

/** Replaces the file unless the user changed it. */
export function updateUnedited(path: string, text: string): void {
  const before = readKept(path)
  if (before === text) return
  const isEdited =
    before !== undefined && (statSync(path).size !== Buffer.byteLength(before) || readFileSync(path, 'utf8') !== before)
  if (!isEdited) writeGenerated(path, text)
}

/** Merges a new generated text into an edited one: removed lines are deleted, new ones added at the end. */
function mergeLines(edited: string, before: string, after: string): string {
  const old = new Set(linesOf(before))
  const wanted = new Set(linesOf(after))
  const kept = linesOf(edited).filter((line) => wanted.has(line) || !old.has(line))
  const added = [...wanted].filter((line) => !old.has(line) && !kept.includes(line))
  return [...kept, ...added].map((line) => `${line}\n`).join('')
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n')
}

/** Undefined if the copy is missing. The file then counts as unedited. */
function readKept(path: string): string | undefined {
  return readIfPresent(keptPath(path))
}
