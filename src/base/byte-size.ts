/** Decimal units and four significant digits, as Docker prints sizes: `5.4MB`, `0B`. */
export function humanSize(bytes: number, digits = 4): string {
  return scaleToUnit(bytes, 1000, ['B', 'kB', 'MB', 'GB', 'TB', 'PB'], digits)
}

/** Binary units: `1.5GiB`. */
export function binarySize(bytes: number, digits = 4): string {
  return scaleToUnit(bytes, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'], digits)
}

function scaleToUnit(value: number, base: number, units: readonly string[], digits: number): string {
  let size = value
  let unit = 0
  while (Math.abs(size) >= base && unit < units.length - 1) {
    size /= base
    unit++
  }
  return `${String(Number(size.toPrecision(digits)))}${units[unit] ?? ''}`
}
