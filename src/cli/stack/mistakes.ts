import { invalid, messageOf } from '#base/errors.js'
import type { Service } from '#compose/specification.js'

/** Gathers the mistakes of a file that show only when it is turned into the cluster's objects. */
export class Mistakes {
  private readonly found: string[] = []

  /** `locations` has `file:line` for keys such as `services.web.ports`. */
  constructor(private readonly locations: ReadonlyMap<string, string>) {}

  /** The result of `work`, or undefined if it throws, which is noted for the key. */
  attempt<T>(key: string, work: () => T): T | undefined {
    try {
      return work()
    } catch (thrown) {
      this.add(key, messageOf(thrown))
      return undefined
    }
  }

  /** Like `attempt`, for a whole service: finds each key that cannot be used, by leaving out one after another. */
  attemptService<T>(name: string, service: Service, work: (service: Service) => T): T | undefined {
    const failure = (given: Service): string | undefined => {
      try {
        work(given)
        return undefined
      } catch (thrown) {
        return messageOf(thrown)
      }
    }
    const path = `services.${name}`
    let rest = service
    for (let message = failure(rest); message !== undefined; message = failure(rest)) {
      const current = rest
      // Every service needs an image, so leaving that out would only add a mistake.
      const keys = Object.keys(current).filter((key) => key !== 'image')
      const without = keys.map((key) => ({
        key,
        rest: Object.fromEntries(Object.entries(current).filter(([other]) => other !== key)) as Service,
      }))
      const wrong = without.find((one) => failure(one.rest) !== message)
      this.add(wrong ? `${path}.${wrong.key}` : path, message)
      if (!wrong) return undefined
      rest = wrong.rest
    }
    return rest === service ? work(service) : undefined
  }

  /** Throws `invalid` with all of them, each with its file, line and key. */
  throwAny(): void {
    if (this.found.length > 0) throw invalid(this.found.join('\n'))
  }

  private add(key: string, message: string): void {
    const location = this.locations.get(key) ?? this.locations.get(key.split('.').slice(0, 2).join('.'))
    const named = message.startsWith(key) ? message : `${key}: ${message}`
    this.found.push(location === undefined ? named : `${location}: ${named}`)
  }
}
