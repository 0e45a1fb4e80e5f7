/** Returns a promise that resolves at the first call of `release`. */
export function createLatch(): { promise: Promise<void>; release: () => void } {
  let release = (): void => undefined
  const promise = new Promise<void>((resolve) => (release = resolve))
  return { promise, release }
}
