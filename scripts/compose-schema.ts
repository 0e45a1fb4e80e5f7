// The JSON schema of Compose files with skep's keys and labels, from the shapes that read them and the settings' declarations.
import { must } from '#base/assert.js'
import { commandNamed } from '#cli/command.js'
import { service } from '#cli/commands/service/noun.js'
import { scalarSchema, type JsonSchema } from '#compose/json-schema.js'
import { composeFile } from '#compose/specification.js'
import type { Carrier, Setting } from '#model/settings/setting.js'
import { settings } from '#model/settings/settings.js'

/** The places of each kind of object's labels in a Compose file. `*` is any name, and `[]` any item of a list. */
const labelPaths: Record<Carrier, string[]> = {
  service: ['services.*.deploy.labels'],
  container: ['services.*.labels'],
  volume: ['volumes.*.labels', 'services.*.volumes.[].volume.labels'],
}

const createFlags = commandNamed(service.commands, 'create')?.flags ?? {}

function schemaAt(root: JsonSchema, path: string): JsonSchema {
  return path.split('.').reduce((schema, key) => {
    const inner = key === '*' ? schema.additionalProperties : key === '[]' ? schema.items : schema.properties?.[key]
    return must(inner || undefined, `the schema has ${path}`)
  }, root)
}

/** The text of the reference without its links, and the forms of the value that the flag's help lists. */
function describeSetting({ help, flag }: Setting): string {
  const meaning = help.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1').replace(/^./, (letter) => letter.toUpperCase())
  const flagHelp = flag?.help ?? (flag && createFlags[flag.name]?.help)
  return flagHelp === undefined ? `${meaning}.` : `${meaning}.\n\n${flagHelp}.`
}

function addSetting(root: JsonSchema, setting: Setting): void {
  const { label, on, composeKey: key } = setting
  const description = describeSetting(setting)
  for (const labels of labelPaths[on].map((path) => schemaAt(root, path))) {
    const value = { ...scalarSchema, description }
    if (!label.endsWith('.')) labels.properties = { ...labels.properties, [label]: value }
    else labels.patternProperties = { ...labels.patternProperties, [`^${label.replaceAll('.', '\\.')}`]: value }
  }
  const keys = must(schemaAt(root, 'services.*').properties, 'a service has keys')
  if (key) keys[key] = { ...keys[key], description }
}

/** Puts each key on a line of its own, down to those of services. With full indentation, the file has 8,000 lines. */
function format(value: unknown, depth = 0): string {
  const line = JSON.stringify(value)
  if (depth === 5 || line.length < 100 || typeof value !== 'object' || value === null || Array.isArray(value))
    return line
  const indent = '  '.repeat(depth)
  const lines = Object.entries(value).map(
    ([key, one]) => `${indent}  ${JSON.stringify(key)}: ${format(one, depth + 1)}`,
  )
  return `{\n${lines.join(',\n')}\n${indent}}`
}

export function composeSchemaText(): string {
  const root = composeFile.schema()
  for (const setting of settings) addSetting(root, setting)
  const head = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    $comment: 'Made from the declarations in the source by `npm run docs`.',
    title: 'Compose file for skep',
  }
  return `${format({ ...head, ...root })}\n`
}
