/**
 * Takes the place of `AbortSignal.any` while a simulation runs. Node.js 20 aborts a combined signal after the listeners
 * of its source were called, and later versions before, so a seed would have other events there.
 */
export function fixAbortOrder(): Disposable {
  const original = Object.getOwnPropertyDescriptor(AbortSignal, 'any') as PropertyDescriptor
  const dependents = new WeakMap<AbortSignal, Set<AbortController>>()
  const dependentsOf = (source: AbortSignal): Set<AbortController> => {
    const known = dependents.get(source)
    if (known) return known
    const all = new Set<AbortController>()
    dependents.set(source, all)
    source.addEventListener('abort', () => all.forEach((one) => one.abort(source.reason)))
    return all
  }
  AbortSignal.any = (sources) => {
    const aborted = sources.find((source) => source.aborted)
    if (aborted) return AbortSignal.abort(aborted.reason)
    const combined = new AbortController()
    for (const source of sources) dependentsOf(source).add(combined)
    return combined.signal
  }
  return { [Symbol.dispose]: () => void Object.defineProperty(AbortSignal, 'any', original) }
}
