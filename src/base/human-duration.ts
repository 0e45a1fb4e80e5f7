/** A duration in Docker's words: `5 minutes`, `About an hour`, `2 weeks`. */
export function humanDuration(ms: number): string {
  const seconds = Math.floor(ms / 1000)
  if (seconds < 1) return 'Less than a second'
  if (seconds === 1) return '1 second'
  if (seconds < 60) return `${seconds} seconds`
  const minutes = Math.floor(seconds / 60)
  if (minutes === 1) return 'About a minute'
  if (minutes < 60) return `${minutes} minutes`
  // Rounded: 1 h 40 min is two hours.
  const hours = Math.floor(seconds / 3600 + 0.5)
  if (hours === 1) return 'About an hour'
  if (hours < 48) return `${hours} hours`
  if (hours < 24 * 7 * 2) return `${Math.floor(hours / 24)} days`
  if (hours < 24 * 30 * 2) return `${Math.floor(hours / 24 / 7)} weeks`
  if (hours < 24 * 365 * 2) return `${Math.floor(hours / 24 / 30)} months`
  return `${Math.floor(hours / 24 / 365)} years`
}

/** An upper bound of a time: `95 s`, `17 minutes`, `30 hours`, `100 days`. It is rounded up, so it never understates a loss. */
export function durationAtMost(seconds: number): string {
  if (seconds < 600) return `${Math.ceil(seconds)} s`
  if (seconds < 3 * 3600) return `${Math.ceil(seconds / 60)} minutes`
  return seconds < 72 * 3600 ? `${Math.ceil(seconds / 3600)} hours` : `${Math.ceil(seconds / 86_400)} days`
}

/** Nanoseconds as Go prints a duration: `1m30s`, `500ms`. */
export function goDuration(ns: number): string {
  if (ns === 0) return '0s'
  const sign = ns < 0 ? '-' : ''
  const size = Math.abs(ns)
  if (size < 1e9) {
    const [unit, name] = size >= 1e6 ? [1e6, 'ms'] : size >= 1e3 ? [1e3, 'µs'] : [1, 'ns']
    return `${sign}${String(Number((size / unit).toFixed(6)))}${name}`
  }
  const hours = Math.floor(size / 3600e9)
  const minutes = Math.floor((size % 3600e9) / 60e9)
  const seconds = Number(((size % 60e9) / 1e9).toFixed(9))
  return `${sign}${hours > 0 ? `${hours}h` : ''}${hours > 0 || minutes > 0 ? `${minutes}m` : ''}${String(seconds)}s`
}

/** A duration as people write it: `12h`, not `12h0m0s`. */
export function shortDuration(ns: number): string {
  return goDuration(ns)
    .replace(/(?<=[hm])0s$/, '')
    .replace(/(?<=h)0m$/, '')
}
