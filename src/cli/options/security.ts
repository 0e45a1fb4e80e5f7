import { resolve } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'
import { requireShallow } from '#base/json-depth.js'
import { readTextFile } from '#sys/read-text.js'

/** A value of `--security-opt` for the API: `seccomp=profile.json` is the content of that file. */
export function securityOption(option: string, folder = process.cwd()): string {
  const file = /^seccomp[=:](.*)$/.exec(option)?.[1]
  if (file === undefined || file === 'unconfined' || file === 'builtin') return option
  try {
    const profile: unknown = JSON.parse(readTextFile(resolve(folder, file)))
    requireShallow(profile, 'it')
    return `seccomp=${JSON.stringify(profile)}`
  } catch (thrown) {
    throw invalid(`opening seccomp profile (${file}) failed: ${messageOf(thrown)}`, thrown)
  }
}
