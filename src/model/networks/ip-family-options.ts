import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'

/** Docker's driver options that turn an IP family on or off, for requests that do not say so in a field. */
export const ipFamilyOption = { 4: 'com.docker.network.enable_ipv4', 6: 'com.docker.network.enable_ipv6' } as const

/** Whether a network's options turn the family on. Undefined if they do not say. Throws `invalid` with Docker's text. */
export function readIpFamilyOption(options: Readonly<Record<string, string>>, family: 4 | 6): boolean | undefined {
  const text = options[ipFamilyOption[family]]
  if (text === undefined) return undefined
  const isOn = parseBool(text)
  if (isOn === undefined)
    throw invalid(`driver-opt "${ipFamilyOption[family]}" is not a valid bool: give true or false`)
  return isOn
}
