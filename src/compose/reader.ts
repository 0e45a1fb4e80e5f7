import { invalid, messageOf } from '#base/errors.js'
import { yamlValuesMax } from '#base/yaml-documents.js'
import { interpolate, limitedLookup, type Lookup } from './interpolate.js'
import type { Scalar, YamlNode } from './yaml-nodes.js'

/** Further mistakes are not listed. */
const mistakesMax = 50

export interface ReaderOptions {
  lookup: Lookup
  onMissing: (name: string) => void
  /** With false, `$A` stays unchanged. */
  interpolate: boolean
  /** The base of relative paths. Without it they stay unchanged. */
  folder: string | undefined
  home: string | undefined
  onRelativePath?: ((written: string, absolute: string) => void) | undefined
  onLocalBind?: ((written: string, source: string) => void) | undefined
}

/** Reads the values of a file and gathers its mistakes, so that all are reported at once. */
export class Reader {
  readonly mistakes: string[] = []
  private readonly lookup: Lookup
  private ports = 0

  constructor(readonly options: ReaderOptions) {
    this.lookup = limitedLookup(options.lookup)
  }

  at(path: string): KeyPath {
    return new KeyPath(this, path)
  }

  scalar({ value, file, line }: YamlNode, path: string): Scalar {
    if (typeof value !== 'string') return value as Scalar
    if (!this.options.interpolate) return value
    try {
      return interpolate(value, this.lookup, this.options.onMissing)
    } catch (thrown) {
      this.mistakes.push(`${file}:${line}: error while interpolating ${path}: ${messageOf(thrown)}`)
      return null
    }
  }

  /** Throws for a file whose ranges stand for too many ports. */
  countPorts({ file, line }: YamlNode, count: number): void {
    if ((this.ports += count) > yamlValuesMax)
      throw invalid(`${file}:${line}: the file has more than ${yamlValuesMax} ports, its ranges included`)
  }

  /** Mistakes as the text of an error. */
  static listOf(mistakes: readonly string[]): string {
    const more = mistakes.length - mistakesMax
    return [...mistakes.slice(0, mistakesMax), ...(more > 0 ? [`and ${more} more`] : [])].join('\n')
  }
}

/** Where a value is in the file, such as `services.web.image`. */
export class KeyPath {
  constructor(
    readonly reader: Reader,
    readonly path: string,
  ) {}

  inside(key: string | number): KeyPath {
    return new KeyPath(this.reader, this.path === '' ? String(key) : `${this.path}.${key}`)
  }

  /** Notes a mistake. Returns undefined, as the value that could not be read. */
  reportMistake({ file, line }: YamlNode, message: string): undefined {
    this.reader.mistakes.push(`${file}:${line}: ${this.path || '(root)'} ${message}`)
  }
}
