import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Ajv } from 'ajv'
import { parse } from 'yaml'
import type { JsonSchema } from '#compose/json-schema.js'
import { settings } from '#model/settings/settings.js'

const root = join(import.meta.dirname, '../../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const listFiles = (directory: string, pattern: RegExp): string[] =>
  readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .filter((path) => pattern.test(path))
    .map((path) => join(directory, path))

describe('the JSON schema of Compose files', function () {
  this.timeout(60_000)
  const schema = JSON.parse(read('docs/reference/compose.schema.json')) as JsonSchema
  let findMistakes: (text: string) => string[]
  before(() => {
    const validate = new Ajv({ allowUnionTypes: true, allowMatchingProperties: true, allErrors: true }).compile(schema)
    findMistakes = (text) =>
      validate(parse(text, { merge: true, logLevel: 'silent' }))
        ? []
        : [...new Set(validate.errors?.map(({ instancePath }) => instancePath))]
  })

  it('accepts the examples, the projects of the tests and the files in the guides', () => {
    const paths = ['examples', 'test/data/compose-projects'].flatMap((one) => listFiles(one, /compose[\w.]*\.ya?ml$/))
    const blocks = listFiles('docs', /\.md$/).flatMap((page) =>
      [...read(page).matchAll(/^```yaml.*\n(services:\n[^`]+)^```/gm)].map(([, text = '']) => [page, text] as const),
    )
    assert.ok(paths.length > 10 && blocks.length > 10)
    for (const [name, text] of [...paths.map((path) => [path, read(path)] as const), ...blocks])
      assert.deepEqual(findMistakes(text), [], name)
  })

  it("marks wrong forms of skep's keys and of Compose's, but no variable", () => {
    const mistakesOf = (keys: string): string[] => findMistakes(`services: {web: {${keys}}}`)
    assert.deepEqual(mistakesOf('x-http: {host: example.com}'), ['/services/web/x-http'])
    assert.deepEqual(mistakesOf('x-traffic-check: {htp: 80}'), ['/services/web/x-traffic-check'])
    assert.deepEqual(mistakesOf('imag: nginx'), ['/services/web'])
    assert.deepEqual(mistakesOf('deploy: {update_config: {order: first}}'), [
      '/services/web/deploy/update_config/order',
    ])
    assert.deepEqual(mistakesOf('x-own: [1], deploy: {replicas: "${N}", update_config: {order: "${O}"}}'), [])
  })

  it('explains the key and the label of each setting', () => {
    const keys = (schema.properties?.['services']?.additionalProperties || undefined)?.properties
    for (const { composeKey: key, label } of settings) {
      if (key) assert.match(keys?.[key]?.description ?? '', /\w/, key)
      if (!label.endsWith('.')) assert.ok(JSON.stringify(schema).includes(`"${label}":{`), label)
    }
    assert.match(keys?.['x-http']?.description ?? '', /NAME\[\/PATH\]=PORT/)
  })
})
