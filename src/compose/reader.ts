import { invalid, messageOf } from '#base/errors.js'
import { yamlValuesMax } from '#base/yaml-documents.js'
import { FormatError, interpolate, limitedLookup, type Lookup } from './interpolate.js'
import { explainStrayCharacters } from './stray-characters.js'
import { lineOfKey, type Scalar, type YamlNode } from './yaml-nodes.js'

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

/** It does not show the text, which may be a password, or megabytes long. */
export const describeInterpolationError = (thrown: unknown): string =>
  thrown instanceof FormatError
    ? 'it has a "${" that begins no variable. Write ${NAME} for a variable, or $$ for a dollar sign'
    : messageOf(thrown)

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
      this.mistakes.push(`${file}:${line}: ${path}: ${describeInterpolationError(thrown)}`)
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
  reportMistake({ file, line, value }: Pick<YamlNode, 'file' | 'line' | 'value'>, message: string): undefined {
    const hint = typeof value === 'string' ? explainStrayCharacters(value) : undefined
    this.reader.mistakes.push(`${file}:${line}: ${this.path || 'the file'} ${message}${hint ? `. ${hint}` : ''}`)
  }

  /** Notes a mistake at the line of a mapping's key. */
  reportKey(mapping: YamlNode, key: string, message: string): void {
    this.reportMistake({ file: mapping.file, line: lineOfKey(mapping, key), value: null }, message)
  }
}
