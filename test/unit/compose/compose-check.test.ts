import { strict as assert } from 'node:assert'
import type { JsonSchema } from '#compose/json-schema.js'
import { composeFile } from '#compose/specification.js'
import { allowedDifferences, findExcuse } from '#test/compose-check/deploy/allowed-differences.js'
import {
  findDifferences,
  findUnobserved,
  keptFile,
  steps,
  type Observation,
} from '#test/compose-check/deploy/compare.js'
import { isMapping } from '#test/compose-check/deploy/draft.js'
import { generateProject } from '#test/compose-check/deploy/project.js'
import { unobservedKeys } from '#test/compose-check/deploy/unobserved-keys.js'

const formsOf = (schema: JsonSchema): JsonSchema[] => [
  schema,
  ...[...(schema.anyOf ?? []), ...(schema.items ? [schema.items] : [])].flatMap(formsOf),
]

/** The keys of a schema, such as `services.*.build.args`, without skep's own. With `values`, only those that they use. */
function listKeys(schema: JsonSchema, values?: unknown[], prefix = ''): string[] {
  const mappings = values?.flat().filter(isMapping)
  return formsOf(schema).flatMap(({ properties = {}, additionalProperties: named }) => [
    ...(named ? listKeys(named, mappings?.flatMap(Object.values), `${prefix}*.`) : []),
    ...Object.entries(properties).flatMap(([key, inner]) => {
      const found = mappings?.filter((one) => key in one).map((one) => one[key])
      if (key.startsWith('x-') || found?.length === 0) return []
      return [`${prefix}${key}`, ...listKeys(inner, found, `${prefix}${key}.`)]
    }),
  ])
}

describe('the comparison of skep deploy with docker compose', () => {
  const projects = Array.from({ length: 200 }, (_, index) => generateProject(index + 1))

  describe('keys', () => {
    const schema = composeFile.schema()
    const all = [...new Set(listKeys(schema))]
    const written = new Set(
      listKeys(
        schema,
        projects.flatMap(({ versions }) => versions.flatMap(Object.values)),
      ),
    )
    const excepted = Object.values(unobservedKeys).flat()
    const covers = (entry: string, key: string): boolean => `${key}.`.startsWith(`${entry.replace(/\.\*$/, '')}.`)

    it('writes each key of the specification in the first 200 seeds, or says why not', () => {
      assert.ok(all.length > 300)
      assert.deepEqual(
        all.filter((key) => !written.has(key) && !excepted.some((entry) => covers(entry, key))),
        [],
      )
    })

    it('gives reasons only for keys that exist, and that no seed writes', () => {
      assert.deepEqual(
        excepted.filter((entry) => written.has(entry) || !all.some((key) => covers(entry, key))),
        [],
      )
    })
  })

  const observe = (facts: Record<string, Record<string, string>>): Observation =>
    new Map(Object.entries(facts).map(([who, own]) => [who, new Map(Object.entries(own))]))
  const differing = (docker: Parameters<typeof observe>[0], skep: typeof docker): string[] => {
    const project = projects.find(({ services }) => services[0]?.isOneShot) ?? assert.fail('no seed has a one-shot')
    return findDifferences('crash', project, observe(docker), observe(skep)).map(({ who, fact }) => `${who} ${fact}`)
  }

  it('makes the same project of a seed each time', () => {
    assert.deepEqual(generateProject(7).versions, projects[6]?.versions)
  })

  it('finds a fact that skep lacks or has changed, and a replica that does not run', () => {
    const docker = { 'web.1': { a: 'yes', b: '1', c: '1' }, 'web.2': { a: 'yes' } }
    assert.deepEqual(differing(docker, { 'web.1': { b: '2', c: '1', more: 'yes' } }), [
      'web.1 a',
      'web.1 b',
      'web.2 runs',
    ])
  })

  it('lets a server start less often, but no service more often and no one-shot less often', () => {
    const starts = (count: number) => ({ web: { starts: String(count) }, seed: { starts: String(count) } })
    assert.deepEqual(differing(starts(1), starts(0)), ['seed starts'])
    assert.deepEqual(differing(starts(1), starts(2)), ['web starts', 'seed starts'])
  })

  it("fails a seed with a feature that Docker's probe does not show", () => {
    assert.notDeepEqual(findUnobserved(generateProject(1), observe({})), [])
  })

  it('excuses no lost file', () => {
    const [docker, skep] = [{ 'web.1': { [`${keptFile}/state/mark`]: 'yes' } }, { 'web.1': {} }]
    const lost = projects.flatMap((one) =>
      steps.flatMap((step) => findDifferences(step, one, observe(docker), observe(skep))),
    )
    assert.equal(lost.length, projects.length * steps.length)
    assert.deepEqual(lost.filter(findExcuse), [])
  })

  it('keeps the list of allowed differences short', () => {
    assert.ok(allowedDifferences.length <= 20, 'mend a difference instead of listing it')
  })
})
