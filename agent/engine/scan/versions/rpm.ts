import { compareDigits, compareText, type Compare } from './order.js'

/** Versions of RPM packages, `epoch:version-release`, in the order of rpm (rpm-version(7)). */
export const compareRpm: Compare = (a, b) => {
  const [first, second] = [partsOf(a), partsOf(b)]
  return (
    compareDigits(first.epoch, second.epoch) ||
    comparePart(first.version, second.version) ||
    comparePart(first.release, second.release)
  )
}

function partsOf(text: string): { epoch: string; version: string; release: string } {
  const [, epoch = '', version = '', release = ''] = /^(?:(\d+):)?([^-]*)(?:-(.*))?$/s.exec(text.trim()) ?? []
  return { epoch, version, release }
}

const comparePart: Compare = (a, b) => {
  const [first, second] = [segmentsOf(a), segmentsOf(b)]
  for (let at = 0; ; at++) {
    const [x, y] = [first[at], second[at]]
    if (x === undefined && y === undefined) return 0
    // A tilde comes before the end of the text, and a caret after it but before anything else.
    for (const mark of ['~', '^']) {
      if (x === mark && y === mark) break
      if (x === mark) return mark === '^' && y === undefined ? 1 : -1
      if (y === mark) return mark === '^' && x === undefined ? -1 : 1
    }
    if (x === undefined) return -1
    if (y === undefined) return 1
    const [isNumber, otherIsNumber] = [/^\d/.test(x), /^\d/.test(y)]
    if (isNumber !== otherIsNumber) return isNumber ? 1 : -1
    const difference = isNumber ? compareDigits(x, y) : compareText(x, y)
    if (difference !== 0) return difference
  }
}

/** Runs of digits, runs of letters, `~` and `^`. Everything else only separates. */
const segmentsOf = (part: string): string[] => part.match(/\d+|[a-z]+|[~^]/gi) ?? []
