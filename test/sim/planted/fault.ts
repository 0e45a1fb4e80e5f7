/** A deliberate defect. Nothing in the product knows of it: it replaces methods while a test runs. */
export interface PlantedFault {
  /** The mistake that the program makes. */
  readonly name: string
  /** Plants it. Returns a function that removes it. */
  readonly plant: () => () => void
  /** Runs the check that finds it soonest. It throws if a promise is broken. */
  readonly check: () => void | Promise<void>
}

/** A method as its replacement calls it. */
type Original = (this: unknown, ...args: unknown[]) => unknown
/** Any function. */
type Replacement = (this: never, ...args: never[]) => unknown

/** Replaces a method of a class or object, private ones too. Returns a function that restores it. */
export function replaceMethod(target: object, name: string, make: (original: Original) => Replacement): () => void {
  const methods = target as Record<string, Original>
  const original = methods[name]
  if (typeof original !== 'function') throw new Error(`there is no method ${name} to plant a fault in`)
  methods[name] = make(original) as Original
  return () => void (methods[name] = original)
}

/** The promise that was broken, or undefined if the check did not notice the fault. */
export async function findingOf({ plant, check }: PlantedFault): Promise<string | undefined> {
  const remove = plant()
  try {
    await check()
    return undefined
  } catch (thrown) {
    // The fault no longer fits the code that it is planted in.
    if (thrown instanceof TypeError) throw thrown
    return (thrown instanceof Error ? thrown.message : String(thrown)).split('\n', 1)[0]
  } finally {
    remove()
  }
}
