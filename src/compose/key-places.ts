/* Gives a mistake that is found after the files are merged its file and line. */
import { invalid, StatusError } from '#base/errors.js'
import { lineOfKey, type YamlNode } from './yaml-nodes.js'

/** `key` is a path such as `services.web.ports`. */
export interface KeyMistake {
  key: string
  message: string
}

/** Mistakes whose finder knows only their keys. `KeyPlaces.locate` adds the places. */
export class KeyMistakesError extends StatusError {
  constructor(
    readonly mistakes: readonly KeyMistake[],
    cause?: unknown,
  ) {
    super('invalid', mistakes.map(({ message }) => message).join('\n'), { cause })
  }
}

/** An error that reads `KEY: message`. */
export const mistakeAt = (key: string, message: string, cause?: unknown): Error =>
  new KeyMistakesError([{ key, message: `${key}: ${message}` }], cause)

/** As deep as `services.web.deploy.resources.limits.memory`. */
const depthMax = 6
/** A list that several files add to is named with the last few. */
const placesMax = 3

/** Where the keys of a project's files are written. */
export class KeyPlaces {
  private readonly places = new Map<string, string[]>()
  /** By the key of a service, the one that it extends. */
  private readonly bases = new Map<string, { key: string; places: KeyPlaces }>()

  get size(): number {
    return this.places.size
  }

  /** Adds a document, which is merged into those before. */
  record(node: YamlNode, path = '', depth = depthMax): void {
    if (!(node.value instanceof Map) || depth === 0) return
    for (const [name, child] of node.value as ReadonlyMap<string, YamlNode>) {
      const key = `${path}${name}`
      const isMerged = typeof child.value === 'object' && child.value !== null && !child.mark
      const earlier = (isMerged && this.places.get(key)) || []
      this.places.set(key, [...new Set([...earlier, `${node.file}:${lineOfKey(node, name)}`])].slice(-placesMax))
      this.record(child, `${key}.`, depth - 1)
    }
  }

  /** The keys that a service does not write itself are those of `base`. */
  inherit(service: string, base: string, places: KeyPlaces): void {
    this.bases.set(`services.${service}`, { key: `services.${base}`, places })
  }

  /** The message after `compose.yml:7: `. A key that no file has gets the place of the nearest one around it. */
  prefix({ key, message }: KeyMistake): string {
    for (let parts = key.split('.'); parts.length > 0; parts = parts.slice(0, -1)) {
      const found = this.find(parts.join('.'), new Set())
      if (found) return `${found.join(' or ')}: ${message}`
    }
    return message
  }

  /** An error with the places of its mistakes. Any other stays as it is. */
  locate(thrown: unknown): unknown {
    if (!(thrown instanceof KeyMistakesError)) return thrown
    return invalid(thrown.mistakes.map((one) => this.prefix(one)).join('\n'), thrown)
  }

  /** `seen` ends the search among services that extend each other. */
  private find(key: string, seen: Set<unknown>): string[] | undefined {
    const own = this.places.get(key)
    if (own) return own
    const [service = '', base] = this.bases.entries().find(([name]) => key.startsWith(`${name}.`)) ?? []
    if (!base || seen.has(base)) return undefined
    return base.places.find(base.key + key.slice(service.length), seen.add(base))
  }
}
