/** Returns `otherwise` if `read` throws, as when a process ends while its files in /proc are read. */
export function orElse<T>(otherwise: T, read: () => T): T {
  try {
    return read()
  } catch {
    return otherwise
  }
}
