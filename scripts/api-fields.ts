import { clusterSpec } from '#model/cluster.js'
import { nodeSpec } from '#model/node.js'
import type { Field, Fields } from '#model/schema/message.js'
import { configSpec, secretSpec } from '#model/secret.js'
import { serviceSpec } from '#model/service.js'
import { formatTable, type Row } from './markdown-table.js'

const introduction = `# Fields that skep adds to specs

<!-- Written by \`npm run docs\` from the declarations in src/model: edit those. -->

They are in objects named \`Skep\`. [API](api.md#added-fields) says what they mean. \`[]\` marks a list.
`

/** The text of docs/reference/api-fields.md: a table for each object named `Skep` that `src/model` declares. */
export function apiFieldsPage(): string {
  const rowsByObject = new Map<string, Row[]>()
  for (const spec of [serviceSpec, nodeSpec, secretSpec, configSpec, clusterSpec]) {
    for (const { path, field } of listFields(spec.fields, spec.proto)) {
      const [, object, name] = /^(.*?\.Skep)\.(.*)$/.exec(path) ?? []
      if (object === undefined) continue
      rowsByObject.set(object, [...(rowsByObject.get(object) ?? []), [`\`${name}\``, describeType(field)]])
    }
  }
  const sections = [...rowsByObject].map(
    ([object, rows]) => `\n## \`${object}\`\n\n${formatTable(['field', 'type'], rows)}`,
  )
  return introduction + sections.join('')
}

/** Lists the fields of the API's JSON at every depth, with paths such as `ServiceSpec.Skep.DependsOn[].Service`. */
function listFields(fields: Fields, parent: string): { path: string; field: Field }[] {
  return Object.values(fields)
    .filter(({ name }) => name !== '')
    .flatMap((field) => {
      const path = `${parent}.${field.name}${field.kind.proto.startsWith('repeated ') ? '[]' : ''}`
      return [{ path, field }, ...listFields(field.kind.fields ?? {}, path)]
    })
}

function describeType({ kind }: Field): string {
  if (kind.fields) return 'object'
  if (kind.words) return kind.words.map((word) => `\`"${word}"\``).join(', ')
  // A list of texts in the message can be a list of lists in JSON.
  if (kind.proto === 'repeated string' && Array.isArray((kind.toJson(['']) as unknown[])[0])) return 'list of strings'
  const type = kind.proto.replace('repeated ', '')
  if (type.startsWith('map<')) return 'object of strings'
  if (type.includes('int')) return 'integer'
  return { bool: 'boolean', double: 'number', bytes: 'string in base64' }[type] ?? type
}
