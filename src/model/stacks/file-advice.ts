import { stackLabel } from './stack.js'

/**
 * The sentence that follows advice to change a service by a command, with a space before it. `key` is where the Compose
 * file has that setting. Empty unless the labels are those of a stack's service or task.
 */
export function keepInFile(labels: Readonly<Record<string, string>> | null | undefined, key: string): string {
  return labels?.[stackLabel] === undefined
    ? ''
    : ` Also set ${key} in its Compose file, or the next deployment undoes that.`
}
