import { invalid } from './errors.js'

/** `JSON.parse` takes any depth, but `JSON.stringify` and `structuredClone` overflow the stack after some thousand. */
const depthMax = 200

/** Throws `invalid` for parsed JSON that is nested too deeply to be copied or written again. `what` names it. */
export function requireShallow(value: unknown, what: string, depth = 1): void {
  if (typeof value !== 'object' || value === null) return
  if (depth > depthMax) throw invalid(`${what} has more than ${depthMax} lists and objects within one another`)
  for (const item of Array.isArray(value) ? value : Object.values(value)) requireShallow(item, what, depth + 1)
}
