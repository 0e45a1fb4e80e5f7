/** The fields of `templateTime`, for checks of templates. */
const methods = { Unix: 'text', UnixMilli: 'text', UnixNano: 'text', Format: 'text', String: 'text' } as const
export const timeFields = { ...methods, UTC: methods }

const layoutParts = /January|Jan|Monday|Mon|MST|2006|[Z-]07(:?00)?|[.,](0+|9+)(?!\d)|15|0[1-6]|_2|[1-5]|PM|pm/g

/** A time in UTC, with the usual methods of Go's `time.Time`. */
export function templateTime(ms: number): object {
  const time = {
    Unix: Math.floor(ms / 1000),
    UnixMilli: Math.floor(ms),
    UnixNano: `${Math.floor(ms)}000000`,
    Format: (layout: unknown) => formatTime(new Date(ms), String(layout)),
    String: () => formatTime(new Date(ms), '2006-01-02 15:04:05.000 -0700 MST'),
    toJSON: () => new Date(ms).toISOString(),
  }
  return { ...time, UTC: time }
}

/** A layout shows how the time `Mon Jan 2 15:04:05 MST 2006` would look (pkg.go.dev/time#Layout). */
function formatTime(date: Date, layout: string): string {
  const name = (part: 'month' | 'weekday'): string => date.toLocaleString('en', { [part]: 'long', timeZone: 'UTC' })
  const hours = date.getUTCHours()
  const numbers = [date.getUTCMonth() + 1, date.getUTCDate(), hours % 12 || 12, date.getUTCMinutes()]
  numbers.push(date.getUTCSeconds(), date.getUTCFullYear() % 100)
  return layout.replace(layoutParts, (part) => {
    if (/^0?[1-6]$/.test(part)) return String(numbers[Number(part) - 1]).padStart(part.length, '0')
    if (/^[.,]/.test(part)) {
      const fraction = `${part[0]}${date.toISOString().slice(-4, -1)}`.padEnd(part.length, '0').slice(0, part.length)
      return part.endsWith('9') ? fraction.replace(/[.,]?0*$/, '') : fraction
    }
    if (/^(Jan|Mon)/.test(part))
      return name(part.startsWith('J') ? 'month' : 'weekday').slice(0, part.length > 3 ? undefined : 3)
    if (part.startsWith('-')) return `+${part.slice(1).replace('7', '0')}`
    const others: Record<string, string> = {
      2006: String(date.getUTCFullYear()),
      15: String(hours).padStart(2, '0'),
      _2: String(date.getUTCDate()).padStart(2),
      PM: hours < 12 ? 'AM' : 'PM',
      pm: hours < 12 ? 'am' : 'pm',
      MST: 'UTC',
    }
    return others[part] ?? 'Z'
  })
}
