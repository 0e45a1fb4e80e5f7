import { familiarName, parseReference } from '#model/images/image-reference.js'

export interface NamedContext {
  /** As the client wrote it. */
  name: string
  value: string
}

/**
 * The contexts that a client gives by name, which replace stages and images. As in BuildKit, `alpine`, `alpine:latest`
 * and `docker.io/library/alpine` are one name.
 */
export class NamedContexts {
  private readonly byName: ReadonlyMap<string, NamedContext>

  constructor(given: Readonly<Record<string, string>>) {
    this.byName = new Map(Object.entries(given).map(([name, value]) => [plainName(name), { name, value }]))
  }

  find(name: string): NamedContext | undefined {
    return this.byName.size === 0 || fixed.has(name.toLowerCase()) ? undefined : this.byName.get(plainName(name))
  }
}

/** Nothing replaces these. */
const fixed = new Set(['', 'scratch', 'context'])

function plainName(name: string): string {
  try {
    return familiarName(parseReference(name)).replace(/:latest$/, '')
  } catch {
    // The name of a stage may have capital letters.
    return name.toLowerCase()
  }
}

/** The image that a named context refers to. */
export function imageName(value: string): string | undefined {
  return /^docker-image:\/\/(.+)$/.exec(value)?.[1]
}
