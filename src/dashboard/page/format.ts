import { binarySize } from '#base/byte-size.js'
import { formatName } from '../format-name.js'

/** `1 task`, `1,200 tasks`. */
export function formatCount(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
}

/** `1.5 GiB`. */
export function formatBytes(bytes: number): string {
  return binarySize(bytes, 3).replace(/(?=[KMGTP]?i?B$)/, ' ')
}

/** A share from 0 to 1 as `42%`, or `0.3%` below a tenth. */
export function formatPercent(share: number): string {
  return `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))}%`
}

/** `40 s`, `5 min`, `3 h`, `2 days`. */
export function formatDuration(ms: number): string {
  const seconds = Math.round(ms / 1000)
  if (seconds < 60) return `${seconds} s`
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`
  return seconds < 48 * 3600 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`
}

export function withoutDigest(image: string): string {
  return image.replace(/@sha256:\w+$/, '')
}

/** An image's name without its digest, or its short id. */
export function formatImage(image: string): string {
  return formatName(withoutDigest(image))
}

/** Orders `web2` before `web10`. */
export const compareNames = new Intl.Collator('en', { numeric: true }).compare
