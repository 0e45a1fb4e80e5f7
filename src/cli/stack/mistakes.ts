import { invalid, messageOf } from '#base/errors.js'
import { KeyMistakesError, type KeyPlaces } from '#compose/key-places.js'
import type { Service } from '#compose/specification.js'

type Entries = Readonly<Record<string, unknown>>

/** Gathers the mistakes of a file that show only when it is turned into the cluster's objects. */
export class Mistakes {
  private readonly found: string[] = []

  constructor(private readonly locations: KeyPlaces) {}

  /** The result of `work`, or undefined if it throws, which is noted for the key. */
  attempt<T>(key: string, work: () => T): T | undefined {
    try {
      return work()
    } catch (thrown) {
      this.add(key, thrown)
      return undefined
    }
  }

  /** Like `attempt`, for a whole service: finds each key that cannot be used, by leaving out one after another. */
  attemptService<T>(name: string, service: Service, work: (service: Service) => T): T | undefined {
    const failure = (given: Entries): Error | undefined => {
      try {
        work(given as Service)
        return undefined
      } catch (thrown) {
        return thrown as Error
      }
    }
    let rest: Entries = service
    for (let error = failure(rest); error !== undefined; error = failure(rest)) {
      const { message } = error
      const wrong = findWrongKey(rest, (without) => failure(without)?.message !== message)
      this.add(['services', name, ...(wrong?.path ?? [])].join('.'), error)
      if (!wrong) return undefined
      rest = wrong.rest
    }
    return rest === service ? work(service) : undefined
  }

  /** Throws `invalid` with all of them, each with its file, line and key. */
  throwAny(): void {
    if (this.found.length > 0) throw invalid(this.found.join('\n'))
  }

  private add(key: string, thrown: unknown): void {
    const message = messageOf(thrown)
    const mistakes =
      thrown instanceof KeyMistakesError
        ? thrown.mistakes
        : [{ key, message: message.startsWith(key) ? message : `${key}: ${message}` }]
    this.found.push(...mistakes.map((one) => this.locations.prefix(one)))
  }
}

/** The first key without which the failure changes, and the service without it. */
function findWrongKey(
  service: Entries,
  changes: (without: Entries) => boolean,
): { path: string[]; rest: Entries } | undefined {
  const omit = (entries: Entries, key: string): Entries =>
    Object.fromEntries(Object.entries(entries).filter(([other]) => other !== key))
  // Every service needs an image, so leaving that out would only add a mistake.
  const key = Object.keys(service).find((one) => one !== 'image' && changes(omit(service, one)))
  if (key === undefined) return undefined
  // The section `deploy` is long enough to be searched too.
  const section = key === 'deploy' ? (service[key] as Entries) : {}
  const below = Object.keys(section).find((one) => changes({ ...service, [key]: omit(section, one) }))
  return { path: below === undefined ? [key] : [key, below], rest: omit(service, key) }
}
