// Writes docs/reference/client.md from the declarations and comments of src/library. It only parses the files, because
// a type check would take many seconds.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type * as TypeScript from 'typescript'
import { formatTable } from './markdown-table.js'

// An import would make Node.js search the compiler's 9 MB for the names of its exports.
const ts = createRequire(import.meta.url)('typescript') as typeof TypeScript
const root = join(import.meta.dirname, '..')

type Declaration = TypeScript.InterfaceDeclaration | TypeScript.TypeAliasDeclaration

const introduction = `# Client library for Node.js

<!-- Written by \`npm run docs\` from the declarations in src/library: edit those. -->

The [npm package](../install.md#install-with-npm) exports a typed client. [examples/client](../../examples/client/overview.mjs) has a longer example.

\`\`\`js
import { connect } from 'skep'

const skep = connect()
for (const { Spec } of await skep.services.list()) console.log(Spec.Name)
\`\`\`

Types that this page does not define, such as \`ServiceSpec\`, are Node.js's or those of the [API](api.md). The package's type declarations have their fields.`

const parsed = new Map<string, TypeScript.SourceFile>()
function parse(path: string): TypeScript.SourceFile {
  const file =
    parsed.get(path) ?? ts.createSourceFile(path, readFileSync(join(root, path), 'utf8'), ts.ScriptTarget.Latest, true)
  parsed.set(path, file)
  return file
}

const isDeclaration = (node: TypeScript.Node): node is Declaration =>
  ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node)

/** Follows the name of a type to its declaration. Undefined for the types of Node.js and of Docker's API. */
function findDeclaration(file: TypeScript.SourceFile, name: string): Declaration | undefined {
  const own = file.statements.filter(isDeclaration).find((one) => one.name.text === name)
  if (own) return own
  const from = file.statements.filter(ts.isImportDeclaration).find(({ importClause }) => {
    const bindings = importClause?.namedBindings
    return bindings && ts.isNamedImports(bindings) && bindings.elements.some((one) => one.name.text === name)
  })
  const module = from?.moduleSpecifier.getText().slice(1, -1).replace(/\.js$/, '.ts')
  if (module === undefined || !/^[#.]/.test(module) || module.includes('engine-api/')) return undefined
  return findDeclaration(
    parse(module.startsWith('#') ? `src/${module.slice(1)}` : join(dirname(file.fileName), module)),
    name,
  )
}

/** Adds the declarations that `node` mentions to `found`, and those that they mention. */
function collectTypes(node: TypeScript.Node, found: Set<Declaration>): void {
  const name = ts.isTypeReferenceNode(node)
    ? node.typeName
    : ts.isExpressionWithTypeArguments(node)
      ? node.expression
      : undefined
  const declaration = name && findDeclaration(node.getSourceFile(), name.getText())
  if (declaration && !found.has(declaration)) {
    found.add(declaration)
    collectTypes(declaration, found)
  }
  node.forEachChild((child) => collectTypes(child, found))
}

const oneLine = (text: string): string =>
  text.replaceAll(/\s+/g, ' ').replaceAll('( ', '(').replaceAll(', )', ')').trim()
const code = (text: string): string => `\`${oneLine(text)}\``
const cell = (text: string): string => text.replaceAll('|', '\\|')
const paragraphs = (...texts: string[]): string =>
  texts
    .filter(Boolean)
    .map((text) => text.trimEnd())
    .join('\n\n')

function commentOf(node: TypeScript.Node): string {
  const comment = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.comment
  return oneLine(ts.getTextOfJSDocComment(comment) ?? '')
}

const listMethods = (prefix: string, { members }: TypeScript.InterfaceDeclaration): string =>
  members
    .filter(ts.isMethodSignature)
    .map((method) => `- ${[code(prefix + method.getText()), commentOf(method)].filter(Boolean).join('<br>')}`)
    .join('\n')

/** A section for each interface behind the properties of `Skep`. Secrets and configs share one. */
function describeGroups(skep: TypeScript.InterfaceDeclaration): Map<Declaration, string> {
  const groups = new Map<TypeScript.InterfaceDeclaration, TypeScript.PropertySignature[]>()
  for (const property of skep.members.filter(ts.isPropertySignature)) {
    const { type } = property
    const group = type && ts.isTypeReferenceNode(type) && findDeclaration(skep.getSourceFile(), type.typeName.getText())
    if (!group || !ts.isInterfaceDeclaration(group))
      throw new Error(`Skep.${property.name.getText()} is not an interface`)
    groups.set(group, [...(groups.get(group) ?? []), property])
  }
  return new Map(
    [...groups].map(([group, properties]) => {
      const heading = properties.map(({ name }) => code(`skep.${name.getText()}`)).join(' and ')
      const types = properties.map(({ type }) => code(type?.getText() ?? '')).join(' and ')
      const parameters = group.typeParameters?.map((one) => code(one.getText())).join(' and ')
      const typeText = parameters
        ? `Their types are ${types}, whose arguments are called ${parameters} below.`
        : `Its type is ${types}.`
      return [group, paragraphs(`## ${heading}`, `${commentOf(group)} ${typeText}`.trim(), listMethods('', group))]
    }),
  )
}

function describeErrors(): string {
  const file = parse('src/base/errors.ts')
  const kinds = file.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find(({ name }) => name.getText() === 'ErrorKind')?.initializer
  if (!kinds || !ts.isAsExpression(kinds) || !ts.isObjectLiteralExpression(kinds.expression))
    throw new Error(`${file.fileName} does not declare the object ErrorKind`)
  const rows = kinds.expression.properties.map((one) => [code(one.name?.getText() ?? ''), cell(commentOf(one))])
  return paragraphs(
    '## Errors',
    'A `StatusError` is an `Error` with a `kind`. The object `ErrorKind` lists the kinds.',
    formatTable(['kind', 'meaning'], rows),
  )
}

const describeType = (declaration: Declaration): string =>
  paragraphs(
    `### \`${declaration.name.text}\``,
    commentOf(declaration),
    `\`\`\`ts\n${declaration.getText().replace(/^export /, '')}\n\`\`\``,
  )

export function clientPage(): string {
  const api = parse('src/library/api.ts')
  const skep = findDeclaration(api, 'Skep')
  const connect = parse('src/library/connect.ts')
    .statements.filter(ts.isFunctionDeclaration)
    .find(({ name }) => name?.text === 'connect')
  if (!connect?.type || !skep || !ts.isInterfaceDeclaration(skep)) throw new Error('src/library lacks connect or Skep')
  const signature = `connect(${connect.parameters.map((one) => one.getText()).join(', ')}): ${connect.type.getText()}`
  const groups = describeGroups(skep)
  const types = new Set(api.statements.filter(isDeclaration))
  collectTypes(api, types)
  const others = [...types]
    .filter((one) => one !== skep && !groups.has(one))
    .sort((a, b) => a.name.text.localeCompare(b.name.text, 'en'))
  return `${paragraphs(
    introduction,
    '## `connect`',
    code(signature),
    commentOf(connect),
    '## `Skep`',
    commentOf(skep),
    listMethods('skep.', skep),
    ...groups.values(),
    describeErrors(),
    '## Types',
    ...others.map(describeType),
  )}\n`
}
