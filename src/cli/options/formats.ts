import { isIP } from 'node:net'
import { invalid } from '#base/errors.js'
import { parseMoment } from '#base/moment.js'
import { respellDuration } from '#model/settings/spelling.js'

/** Parses `1.5` into nano-CPUs. Throws for anything but a number, or more than nine decimals. */
export function parseCpus(text: string): number {
  if (!/^\d+(?:\.\d+)?$|^\.\d+$/.test(text)) throw invalid(`failed to parse ${text} as a rational number`)
  const [, fraction = ''] = text.split('.')
  if (fraction.replace(/0+$/, '').length > 9) throw invalid('value is too precise')
  return Math.round(Number(text) * 1e9)
}

/**
 * Parses `name=address` or `name:address`, where the address may be `host-gateway`, or IPv6 with or without brackets.
 * Returns `name:address`.
 */
export function extraHost(text: string): string {
  const at = text.includes('=') ? text.indexOf('=') : text.indexOf(':')
  const [name, value] = [text.slice(0, Math.max(at, 0)), text.slice(at + 1)]
  if (name === '') throw invalid(`bad format for add-host: ${JSON.stringify(text)}`)
  const address = value.replace(/^\[(.+)\]$/, '$1')
  if (address !== 'host-gateway' && isIP(address) === 0)
    throw invalid(`invalid IP address in add-host: ${JSON.stringify(address)}`)
  return `${name}:${address}`
}

/**
 * The value of `--since` and `--until` for the API: Unix seconds with nine decimals. Accepts what `parseMoment` does,
 * also with days and weeks, and throws `invalid` for anything else.
 */
export function timeQuery(text: string, nowMs: number): string {
  const moment = parseMoment(respellDuration(text), nowMs)
  if (!moment) throw invalid(`failed to parse value as time or duration: "${text}"`)
  return `${moment.seconds}.${String(moment.nanos).padStart(9, '0')}`
}

/** `gpu=2`. Throws `invalid`. */
export function genericResource(text: string): { DiscreteResourceSpec: { Kind: string; Value: number } } {
  const match = /^([^=]+)=(\d+)$/.exec(text)
  if (!match) throw invalid(`invalid generic-resource format \`${text}\`: kind=count expected`)
  return { DiscreteResourceSpec: { Kind: match[1] as string, Value: Number(match[2]) } }
}
