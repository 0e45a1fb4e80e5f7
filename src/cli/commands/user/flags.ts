import { hostname } from 'node:os'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseDuration } from '#base/values.js'
import { checkKeyName, roles, type Role } from '#model/access/user.js'
import { respellDuration } from '#model/settings/spelling.js'

export const keyNameFlag = flag.string('Name of the key in "skep user keys" (default the name of this machine)')

export function parseKeyName(given: string = hostname().slice(0, 64)): string {
  checkKeyName(given)
  return given
}

export function parseRole(given: string | undefined): Role {
  const role = roles.find((one) => one === given)
  if (role) return role
  const fault = given === undefined ? '--role is required' : `invalid --role ${JSON.stringify(given)}`
  throw invalid(`${fault}: use viewer, deployer or admin`)
}

export function parseSeconds(flagName: string, given: string): number {
  const durationNs = parseDuration(respellDuration(given))
  if (durationNs === undefined || durationNs < 0)
    throw invalid(`invalid --${flagName} ${JSON.stringify(given)}: use a duration such as 12h or 90d`)
  return Math.ceil(durationNs / 1e9)
}
