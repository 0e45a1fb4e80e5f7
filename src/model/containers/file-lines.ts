import { invalid } from '#base/errors.js'

/**
 * Throws `invalid` for a text that is written into a line of a container's /etc/resolv.conf or /etc/hosts, and would
 * start another line there. `what` names the setting.
 */
export function requireSingleLines(what: string, texts: readonly string[] | null | undefined): void {
  const wrong = texts?.find((text) => /[^\P{Cc}\t]/u.test(text))
  if (wrong !== undefined)
    throw invalid(`invalid ${what} ${JSON.stringify(wrong)}: remove the line break or control character`)
}
