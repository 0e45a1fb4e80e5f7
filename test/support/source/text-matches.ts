import ts from 'typescript'

/** A place where the source searches, compares, splits or rewrites a text for people. */
export interface TextMatch {
  file: string
  line: number
  code: string
  /** The phrases that it looks for, and that one of the source's own strings has too. In lower case. */
  ownWords: string[]
}

/** Variables, fields and functions with these names hold or return text for people, such as `lastError` or `messageOf`. */
const messageName =
  /(?:^|[a-z](?=[A-Z]))(?:[mM]essages?|[eE]rr|[eE]rror|[rR]easons?|[pP]roblem|[fF]ailure|[rR]efusal|[rR]emedy|[wW]arning|[cC]ause|why|because|said|stderr|details|obstacle)(?:Of|Text)?$/
/** The subject is the receiver, as in `text.includes(pattern)`. */
const textMethods = new Set(
  'includes startsWith endsWith indexOf lastIndexOf search match matchAll replace replaceAll split'.split(' '),
)
/** The subject is the argument, as in `pattern.test(text)`. */
const patternMethods = new Set(['test', 'exec'])
/** The result of these is still the same text. */
const keepingMethods = new Set(
  'trim trimEnd trimStart toLowerCase toUpperCase toString slice replace replaceAll split at join'.split(' '),
)
const equalities = new Set([ts.SyntaxKind.EqualsEqualsEqualsToken, ts.SyntaxKind.ExclamationEqualsEqualsToken])
/** Stands for whatever a template or a regular expression leaves open. */
const gap = '\0'
/** Several words. Words in capitals belong to formats, as in PEM. */
const phrase = /\b[A-Za-z][a-z_']*(?:[,:.]? [A-Za-z][a-z_']*)+\b/g

interface Candidate {
  subject: ts.Expression
  pattern: ts.Expression
  place: ts.Node
  isEquality: boolean
}

/**
 * Finds the matches in `sources`, which maps paths to TypeScript. It checks no types, so it goes by three signs: the
 * name of what is searched, a pattern with several words that also stand in one of the sources' strings, and a split at a colon.
 */
export function findTextMatches(sources: ReadonlyMap<string, string>): TextMatch[] {
  const candidates: Candidate[] = []
  const strings: ts.LiteralLikeNode[] = []
  const exported = new Map<string, ts.Expression>()
  const visit = (node: ts.Node): void => {
    if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) {
      if (node.text.includes(' ')) strings.push(node)
    } else candidates.push(...candidatesAt(node))
    ts.forEachChild(node, visit)
  }
  for (const [file, text] of sources) {
    const options = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone }
    const source = ts.createSourceFile(file, text, options, true)
    visit(source)
    for (const statement of source.statements)
      if (ts.isVariableStatement(statement) && statement.modifiers)
        for (const { name, initializer } of statement.declarationList.declarations)
          if (ts.isIdentifier(name) && initializer) exported.set(name.text, initializer)
  }

  const inPatterns = new Set<ts.Node>()
  for (const { pattern } of candidates) markTree(pattern, inPatterns)
  const sentences = strings
    .filter((node) => !inPatterns.has(node))
    .map(({ text }) => text.toLowerCase())
    .join(gap)

  return candidates.flatMap(({ subject, pattern, place, isEquality }) => {
    const isOnMessage = isMessage(subject)
    // In a field that is no message, even several words are a state, such as `rolled back`.
    if (isEquality && !isOnMessage) return []
    const literal = literalOf(pattern, exported) ?? ''
    const phrases = literal.match(phrase)?.map((words) => words.toLowerCase()) ?? []
    // One word is a kind.
    if (isEquality && phrases.length === 0) return []
    const ownWords = phrases.filter((words) => sentences.includes(words))
    const cutsSentence = literal.startsWith(': ') && isCall(place, 'split')
    if (ownWords.length === 0 && !cutsSentence && (!isOnMessage || isLineBreak(pattern))) return []
    const source = place.getSourceFile()
    const line = source.getLineAndCharacterOfPosition(place.getStart()).line + 1
    const code = place.getText().replaceAll(/\s+/g, ' ')
    return [{ file: source.fileName, line, code, ownWords }]
  })
}

function candidatesAt(place: ts.Node): Candidate[] {
  if (ts.isBinaryExpression(place) && equalities.has(place.operatorToken.kind))
    return [
      { subject: place.left, pattern: place.right, place, isEquality: true },
      { subject: place.right, pattern: place.left, place, isEquality: true },
    ]
  if (ts.isCaseClause(place)) {
    const { expression } = place
    return [{ subject: place.parent.parent.expression, pattern: expression, place: expression, isEquality: true }]
  }
  if (!ts.isCallExpression(place) || !ts.isPropertyAccessExpression(place.expression)) return []
  const { expression: receiver, name } = place.expression
  const [argument] = place.arguments
  if (!argument) return []
  if (patternMethods.has(name.text)) return [{ subject: argument, pattern: receiver, place, isEquality: false }]
  if (!textMethods.has(name.text)) return []
  const search = { subject: receiver, pattern: argument, place, isEquality: false }
  // `[first, second].includes(message)` compares.
  return name.text === 'includes'
    ? [search, { subject: argument, pattern: receiver, place, isEquality: true }]
    : [search]
}

function isCall(node: ts.Node, method: string): boolean {
  return (
    ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression) && node.expression.name.text === method
  )
}

function markTree(node: ts.Node, marked: Set<ts.Node>): void {
  marked.add(node)
  ts.forEachChild(node, (child) => markTree(child, marked))
}

/** Lines are layout, and no wording. */
function isLineBreak(pattern: ts.Expression): boolean {
  return ts.isStringLiteral(pattern) && /^[\r\n]+$/.test(pattern.text)
}

/** Whether the value is a message or a part of one, also under another name. */
function isMessage(node: ts.Expression, depth = 0): boolean {
  if (depth > 8) return false
  const follow = (next: ts.Expression | undefined): boolean => next !== undefined && isMessage(next, depth + 1)
  if (ts.isIdentifier(node)) return messageName.test(node.text) || follow(initializerOf(node))
  if (ts.isPropertyAccessExpression(node)) return messageName.test(node.name.text)
  if (ts.isParenthesizedExpression(node) || ts.isElementAccessExpression(node)) return follow(node.expression)
  if (ts.isBinaryExpression(node)) return follow(node.left) || follow(node.right)
  if (ts.isTemplateExpression(node)) return node.templateSpans.some(({ expression }) => follow(expression))
  if (!ts.isCallExpression(node)) return false
  const callee = node.expression
  if (ts.isPropertyAccessExpression(callee))
    return keepingMethods.has(callee.name.text) ? follow(callee.expression) : messageName.test(callee.name.text)
  if (!ts.isIdentifier(callee)) return false
  if (callee.text !== 'String') return messageName.test(callee.text)
  return node.arguments.some((one) => follow(one) || one.getText() === 'thrown')
}

/** The value of the nearest variable of that name in the same file, or the list that it is taken from. */
function initializerOf(name: ts.Identifier): ts.Expression | undefined {
  const isName = (node: ts.Node): boolean => ts.isIdentifier(node) && node.text === name.text
  const binds = (node: ts.Node): boolean => ts.isBindingElement(node) && isName(node.name)
  for (let scope: ts.Node | undefined = name.parent; scope; scope = scope.parent) {
    if (ts.isFunctionLike(scope) && scope.parameters.some((one) => isName(one.name))) return undefined
    if (!ts.isBlock(scope) && !ts.isSourceFile(scope)) continue
    for (const statement of scope.statements) {
      if (!ts.isVariableStatement(statement)) continue
      for (const { name: declared, initializer } of statement.declarationList.declarations)
        if (ts.isArrayBindingPattern(declared) ? declared.elements.some(binds) : isName(declared)) return initializer
    }
  }
  return undefined
}

/** The fixed text of a pattern, with a `gap` for each open part. Constants are followed, also into other files. */
function literalOf(node: ts.Node, exported: ReadonlyMap<string, ts.Expression>, depth = 0): string | undefined {
  if (depth > 8) return undefined
  const follow = (next: ts.Node | undefined) => next && literalOf(next, exported, depth + 1)
  const join = (parts: readonly ts.Node[]) => parts.map((part) => follow(part) ?? '').join(gap)
  if (ts.isRegularExpressionLiteral(node)) return wordsOfRegExp(node.text.slice(1, node.text.lastIndexOf('/')))
  if (ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node)) return node.text
  if (ts.isTemplateExpression(node))
    return join([node.head, ...node.templateSpans.flatMap(({ expression, literal }) => [expression, literal])])
  if (ts.isArrayLiteralExpression(node)) return join(node.elements)
  if (ts.isAsExpression(node) || ts.isParenthesizedExpression(node)) return follow(node.expression)
  if (ts.isNewExpression(node) && node.expression.getText() === 'RegExp')
    return wordsOfRegExp(join(node.arguments ?? []))
  if (ts.isIdentifier(node))
    return follow(initializerOf(node) ?? (isImported(node) ? exported.get(node.text) : undefined))
  return undefined
}

function isImported(name: ts.Identifier): boolean {
  return name.getSourceFile().statements.some((statement) => {
    const bindings = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : undefined
    return bindings && ts.isNamedImports(bindings) && bindings.elements.some((one) => one.name.text === name.text)
  })
}

function wordsOfRegExp(source: string): string {
  return source.replaceAll(/\\.|\[(?:\\.|[^\]])*\]|\(\?<\w+>|\.[*+]?/g, gap)
}
