import type * as Yaml from 'yaml'
import { invalid, messageOf } from './errors.js'

/** The largest public Compose files have some thousand values. */
export const yamlValuesMax = 250_000
/** Lists and mappings within one another. The library and its users call themselves for each level. */
export const yamlDepthMax = 200
/** The parser keeps an object for each token, also for blanks and comments. A line `key: value` has 8. */
const tokensMax = 8 * yamlValuesMax
/** Each of these stands for an item of a list, a key of a mapping, or a document. */
const valueMarks = new Set([',', '-', ':', '?', '[', '{', '---', '...'])

export const tooManyValues = `the file has more than ${yamlValuesMax} values, its aliases included`
export const nestedTooDeeply = `more than ${yamlDepthMax} lists and mappings within one another`

export type YamlOptions = Yaml.ParseOptions & Yaml.DocumentOptions & Yaml.SchemaOptions

/** The first error of the library. */
export interface YamlFailure {
  code: Yaml.ErrorCode
  message: string
  offset: number
  lines: Yaml.LineCounter
  /** As far as it could be read. */
  document?: Yaml.Document.Parsed
}

export interface SyntaxMistake {
  line: number
  message: string
}

const inLibraryWords = ({ lines, offset, message }: YamlFailure): SyntaxMistake => ({
  line: lines.linePos(offset).line,
  message,
})

/**
 * Parses YAML within the limits above, with the layers of the library (its manual, "Parsing YAML"). Throws `invalid`
 * with the file and the line of the first mistake.
 */
export function parseYamlDocuments(
  yaml: typeof Yaml,
  file: string,
  text: string,
  options: YamlOptions = {},
  explain = inLibraryWords,
): { documents: Yaml.Document.Parsed[]; lines: Yaml.LineCounter } {
  const excess = excessOf(yaml, text)
  if (excess !== undefined) throw invalid(`${file}: ${excess}`)
  const lines = new yaml.LineCounter()
  lines.addNewLine(0)
  const errorAt = (offset: number, message: string): Error =>
    invalid(`${file}:${lines.linePos(offset).line}: ${message}`)
  const errorOf = (failure: Omit<YamlFailure, 'lines'>): Error => {
    const { line, message } = explain({ ...failure, lines })
    return invalid(`${file}:${line}: ${message}`)
  }
  const parser = new yaml.Parser(lines.addNewLine)
  function* tokens(): Generator<Yaml.CST.Token, void, undefined> {
    for (const lexeme of new yaml.Lexer().lex(text)) {
      for (const token of parser.next(lexeme)) {
        if (token.type === 'error')
          throw errorOf({
            code: 'UNEXPECTED_TOKEN',
            offset: token.offset,
            message: `${token.message}: ${JSON.stringify(token.source)}`,
          })
        yield token
      }
      // The stack also holds the document and the current scalar.
      if (parser.stack.length > yamlDepthMax + 2) throw errorAt(parser.offset, nestedTooDeeply)
    }
    yield* parser.end()
  }
  const documents: Yaml.Document.Parsed[] = []
  for (const document of new yaml.Composer(options).compose(tokens())) {
    const [error] = document.errors
    if (error) throw errorOf({ code: error.code, offset: error.pos[0], message: messageOf(error), document })
    documents.push(document)
  }
  return { documents, lines }
}

/** Counts without keeping anything, so that a large file is refused before it takes memory. */
function excessOf(yaml: typeof Yaml, text: string): string | undefined {
  if (text.length <= yamlValuesMax) return undefined
  let tokens = 0
  let values = 0
  // Anchors, tags, aliases and quoted texts: the library makes an error for each one that is out of place.
  let marked = 0
  for (const lexeme of new yaml.Lexer().lex(text)) {
    if (valueMarks.has(lexeme) && ++values > yamlValuesMax) return tooManyValues
    if (/^[&!*"']/.test(lexeme) && ++marked > yamlValuesMax) return tooManyValues
    if (++tokens > tokensMax) return `the file has more than ${tokensMax} words, blanks and comments`
  }
  return undefined
}
