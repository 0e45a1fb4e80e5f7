import type * as Yaml from 'yaml'
import type { ScalarTag } from 'yaml'
import { invalid } from '#base/errors.js'
import {
  nestedTooDeeply,
  parseYamlDocuments,
  tooManyValues,
  yamlDepthMax,
  yamlValuesMax,
} from '#base/yaml-documents.js'
import { describeStrayBlank } from './stray-characters.js'
import { explainSyntax } from './syntax-mistakes.js'

export type Scalar = string | number | boolean | null

/** A value of a Compose file with its place. Aliases lead to the node of their anchor. */
export interface YamlNode {
  readonly value: Scalar | ReadonlyMap<string, YamlNode> | readonly YamlNode[]
  readonly file: string
  readonly line: number
  /** For a mapping. The value of a key may begin on a later line, or be an alias. */
  readonly keyLines?: ReadonlyMap<string, number>
  /** `!reset` removes what earlier files have here, `!override` replaces it. */
  readonly mark?: 'reset' | 'override'
}

export const lineOfKey = ({ keyLines, line }: YamlNode, key: string): number => keyLines?.get(key) ?? line

/**
 * Integers as Compose files have had them since YAML 1.1: `0440` is octal. A number that JavaScript cannot represent
 * stays a text.
 */
const wholeNumber: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^[-+]?[0-9]+$/,
  resolve(text) {
    const number = /^[-+]?0[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number(text)
    return Number.isSafeInteger(number) ? number : text
  },
}

/** Reads the YAML documents of a file. Throws `invalid` with the file and the line. */
export async function parseYaml(file: string, saved: string): Promise<YamlNode[]> {
  // Loaded on demand, because only these commands need it.
  const yaml = await import('yaml')
  // YAML 1.2, section 5.4: a CR alone ends a line too. The library does not know that.
  const text = saved.replace(/\r\n?/g, '\n')
  const { documents, lines } = parseYamlDocuments(
    yaml,
    file,
    text,
    {
      // Repeated keys are found below: the library compares each key with all others.
      uniqueKeys: false,
      customTags: (tags) => [wholeNumber, ...tags],
      logLevel: 'error',
    },
    (failure) => explainSyntax(yaml, text, failure),
  )
  const converter = new Converter(yaml, file, lines)
  return documents.flatMap(({ contents }) => (contents === null ? [] : [converter.convertDocument(contents)]))
}

const keyCharactersMax = 100
/** Twice the largest file, so that only aliases get there. */
const charactersMax = 32 * 1024 * 1024
/** The keys that `<<` copies, also those that are then replaced and so are no values of the file. */
const mergedKeysMax = 4 * yamlValuesMax

/** The size of a value with its aliases written out: a short file can stand for billions of values. */
interface Extent {
  values: number
  characters: number
  depth: number
}

class Converter {
  private readonly done = new Map<unknown, YamlNode>()
  /** For lists and mappings. */
  private readonly extents = new Map<YamlNode, Extent>()
  private readonly total = { values: 0, characters: 0, mergedKeys: 0 }
  /** The last node with each anchor. The library looks for it in the whole document for each alias. */
  private readonly anchors = new Map<string, unknown>()
  /** Nodes that are being read, to find an alias within its own anchor. */
  private readonly open = new Set<unknown>()
  /** The keys around the node that is being read. */
  private readonly path: string[] = []

  constructor(
    private readonly yaml: typeof Yaml,
    private readonly file: string,
    private readonly lines: Yaml.LineCounter,
  ) {}

  convertDocument(contents: unknown): YamlNode {
    const converted = this.convert(contents)
    const { values, characters } = this.extentOf(converted)
    this.total.values += values
    this.total.characters += characters
    this.requireWithinLimits(this.total, converted.line)
    return converted
  }

  private convert(node: unknown): YamlNode {
    const { yaml, file } = this
    const found = this.done.get(node)
    if (found) return found
    const line = this.lineOf(node)
    if (yaml.isAlias(node)) {
      const target = this.anchors.get(node.source)
      if (!target)
        throw this.errorInKey(
          line,
          `there is no anchor &${node.source} before this alias. A text that begins with * needs quotes`,
        )
      if (this.open.has(target)) throw this.errorInKey(line, `the anchor &${node.source} contains itself`)
      return this.convert(target)
    }
    const { anchor } = node as { anchor?: string }
    if (anchor !== undefined) this.anchors.set(anchor, node)
    this.open.add(node)
    const mark = markOf(node)
    const content = yaml.isMap(node)
      ? this.readMapping(node)
      : {
          value: yaml.isSeq(node)
            ? node.items.map((item) => this.convert(item))
            : scalarOf(yaml.isScalar(node) ? node.value : node),
        }
    this.open.delete(node)
    const converted = { ...content, file, line, ...(mark && { mark }) }
    if (anchor !== undefined) this.done.set(node, converted)
    const extent = this.extentOf(converted)
    this.requireWithinLimits(extent, line)
    if (extent.depth > yamlDepthMax) throw this.errorAt(line, nestedTooDeeply)
    return converted
  }

  private requireWithinLimits({ values, characters }: Omit<Extent, 'depth'>, line: number): void {
    if (values > yamlValuesMax) throw this.errorAt(line, tooManyValues)
    if (characters > charactersMax)
      throw this.errorAt(line, `the file has more than ${charactersMax} characters, its aliases included`)
  }

  private extentOf(node: YamlNode): Extent {
    const { value } = node
    if (typeof value !== 'object' || value === null)
      return { values: 1, characters: typeof value === 'string' ? value.length : 0, depth: 0 }
    const known = this.extents.get(node)
    if (known) return known
    const extent = { values: 1, characters: 0, depth: 1 }
    for (const [key, child] of value.entries()) {
      const { values, characters, depth } = this.extentOf(child)
      extent.values += values
      extent.characters += characters + (typeof key === 'string' ? key.length : 0)
      extent.depth = Math.max(extent.depth, depth + 1)
    }
    this.extents.set(node, extent)
    return extent
  }

  /** The keys of a mapping. Keys that `<<` brings in come first and have the lowest priority. */
  private readMapping(node: Yaml.YAMLMap): Pick<YamlNode, 'value' | 'keyLines'> {
    const own = new Map<string, YamlNode>()
    const merged = new Map<string, YamlNode>()
    const keyLines = new Map<string, number>()
    for (const pair of node.items) {
      const line = this.lineOf(pair.key)
      const name = this.readKey(pair.key, line)
      this.path.push(name)
      const value = this.convert(pair.value ?? pair.key)
      if (name === '<<') this.mergeInto(merged, keyLines, value)
      else if (own.has(name))
        throw this.errorInKey(line, `the key is already on line ${keyLines.get(name)}. Keep one of the two`)
      else {
        own.set(name, pair.value === null ? { value: null, file: this.file, line } : value)
        keyLines.set(name, line)
      }
      this.path.pop()
    }
    return { value: new Map([...merged, ...own]), keyLines }
  }

  private readKey(node: unknown, line: number): string {
    if (!this.yaml.isScalar(node) || (typeof node.value === 'object' && node.value !== null))
      throw this.errorInKey(line, 'a key must be a text. A value that begins with {{ needs quotes')
    const name = String(node.value)
    // A pasted blank at the edge would make another key of it, such as a variable that no program reads.
    const stray = node.type === 'PLAIN' ? describeStrayBlank(name.charAt(0) + name.slice(-1)) : undefined
    if (stray !== undefined)
      throw this.errorAt(
        line,
        `${name
          .replace(/\p{Cf}/gu, '')
          .trim()
          .slice(0, keyCharactersMax)}: the line ${stray}`,
      )
    return name
  }

  private mergeInto(merged: Map<string, YamlNode>, keyLines: Map<string, number>, node: YamlNode): void {
    const { line } = node
    for (const origin of Array.isArray(node.value) ? (node.value as YamlNode[]) : [node]) {
      const source = origin.value
      if (!(source instanceof Map))
        throw this.errorInKey(line, 'the value of << must be a mapping, or a list of mappings')
      if ((this.total.mergedKeys += source.size) > mergedKeysMax)
        throw this.errorAt(line, `<< repeats more than ${mergedKeysMax} keys in this file`)
      for (const [key, one] of source as Map<string, YamlNode>) {
        if (!merged.has(key)) merged.set(key, one)
        if (!keyLines.has(key)) keyLines.set(key, lineOfKey(origin, key))
      }
    }
  }

  private lineOf(node: unknown): number {
    const range = this.yaml.isNode(node) ? node.range : undefined
    return range ? this.lines.linePos(range[0]).line : 1
  }

  private errorInKey(line: number, message: string): Error {
    const key = this.path.map((name) => name.slice(0, keyCharactersMax)).join('.')
    return this.errorAt(line, key === '' ? message : `${key}: ${message}`)
  }

  private errorAt(line: number, message: string): Error {
    return invalid(`${this.file}:${line}: ${message}`)
  }
}

function markOf(node: unknown): YamlNode['mark'] {
  const { tag } = node as { tag?: string }
  return tag === '!reset' ? 'reset' : tag === '!override' ? 'override' : undefined
}

function scalarOf(value: unknown): Scalar {
  if (value === null || typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
    return value
  return value === undefined ? null : String(value)
}
