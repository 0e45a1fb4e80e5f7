import { invalid } from '#base/errors.js'

/** Returns the new permission bits of a file or directory. */
export type ModeChange = (mode: number, isFolder: boolean) => number

const modeMax = 0o7777
const executeBits = 0o111
const stickyBit = 0o1000
/** The bits of each class: those for user and group include setuid and setgid. */
const classBits: Record<string, number> = { u: 0o4700, g: 0o2070, o: 0o0007, a: 0o6777 }
const shifts: Record<string, number> = { u: 6, g: 3, o: 0 }
const permissionBits: Record<string, number> = { r: 0o444, w: 0o222, x: executeBits, X: 0, s: 0o6000, t: stickyBit }

const clause = /^([ugoa]*)((?:[-+=](?:[ugo]|[rwxXst]*))+)$/

/** Parses the mode of `--chmod`: octal digits, or changes as in chmod(1), such as `u=rwX,go=rX`. Throws `invalid`. */
export function parseChmod(text: string): ModeChange {
  const octal = octalMode(text)
  if (octal !== undefined) return () => octal
  const changes = text.split(',').flatMap((part) => {
    const [, who = '', actions = ''] = clause.exec(part) ?? []
    if (actions === '') throw invalidModeError(text)
    const bits = [...who].reduce((all, one) => all | (classBits[one] ?? 0), 0)
    return [...actions.matchAll(/([-+=])([^-+=]*)/g)].map(([, operator = '', permissions = '']) =>
      change(bits, operator, permissions),
    )
  })
  return (mode, isFolder) => changes.reduce((now, one) => one(now, isFolder || (mode & executeBits) !== 0), mode)
}

/** Undefined for a symbolic mode. Throws `invalid` for a number that is not a mode. */
export function octalMode(text: string): number | undefined {
  if (!/^\d/.test(text)) return undefined
  const mode = /^[0-7]{1,16}$/.test(text) ? parseInt(text, 8) : Infinity
  if (mode > modeMax) throw invalidModeError(text)
  return mode
}

/** `who` is 0 without a class, which means all. */
function change(who: number, operator: string, permissions: string): (mode: number, executable: boolean) => number {
  const classes = who === 0 ? 0o6777 : who
  // The sticky bit belongs to no class.
  const changeable = classes | stickyBit
  return (mode, executable) => {
    const from = shifts[permissions]
    const copied = from === undefined ? undefined : ((mode >> from) & 0o7) * executeBits
    const given =
      copied ??
      [...permissions].reduce(
        (all, one) =>
          all | (one === 'X' && (executable || operator === '-') ? executeBits : (permissionBits[one] ?? 0)),
        0,
      )
    const bits = given & changeable
    if (operator === '-') return mode & ~bits
    return (operator === '=' ? mode & ~classes : mode) | bits
  }
}

function invalidModeError(text: string): Error {
  return invalid(
    `invalid chmod parameter: '${text}'. it should be octal string and between 0 and 07777, or a change such as u=rwX,go=rX`,
  )
}
