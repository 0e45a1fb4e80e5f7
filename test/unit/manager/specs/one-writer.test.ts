import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const root = resolve(import.meta.dirname, '../../../..')
const writer = 'manager/specs/write-spec.ts'
/** The last step of a directory's move swaps a mount and makes no version. Its layer may not import the writer. */
const mountSwap = 'manager/specs/rules/replace-task-specs.ts'
/** A volume without a name gets one where it is. A new version would replace the tasks, and restart the upgraded stack. */
const adoption = 'manager/specs/defaults/adopt-volumes.ts'
const specField = /[{,]\s*(?:spec|previousSpec|specVersion|previousSpecVersion|rollbackVersion)\s*[:,}]/

/** Arguments that are no object literal, so that this test cannot see into them. Each was read: it keeps the spec. */
const readByHand = [
  'rest',
  'service',
  'withHostnames(service, names)',
  'withSchedule(tx, service, service, this.deps.clock.nowMs())',
]

/** The text from `start` to the parenthesis that closes the call, without what is nested in an object's own fields. */
function argumentAt(text: string, start: number): string {
  let argument = ''
  const open: string[] = []
  for (const character of text.slice(start)) {
    if (character === ')' && open.length === 0) break
    if (character === '(') open.push('(')
    if (character === '{') open.push(/:\s*$/.test(argument) ? 'field' : '{')
    if (!open.includes('field')) argument += character
    if (character === ')' || character === '}') open.pop()
  }
  return argument.trim().replace(/,$/, '')
}

/** The calls in a source text that create a service, or may change its spec. */
function writesOfSpecs(text: string): string[] {
  return [...text.matchAll(/\.(create|update)\(\s*'service',/g)].flatMap(({ 0: call, 1: verb, index }) => {
    const argument = argumentAt(text, index + call.length)
    const isPlain = argument.includes('{') || readByHand.includes(argument)
    return verb === 'create' || specField.test(argument) || !isPlain ? `${verb} ${argument}` : []
  })
}

describe('the specs of services', () => {
  it('are written in one file only, but for the mount that a move swaps and the name that a volume gets', () => {
    const files = ['manager', 'src', 'agent'].flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    const writers = files
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.d.ts'))
      .map((file) => ({ file, writes: writesOfSpecs(readFileSync(join(root, file), 'utf8')) }))
      .filter(({ writes }) => writes.length > 0)
    assert.deepEqual(
      writers.filter(({ file }) => ![writer, mountSwap, adoption].includes(file)),
      [],
      `call writeSpec of ${writer} instead`,
    )
    assert.equal(writers.length, 3)
  })

  it('would show another writer', () => {
    for (const call of [
      "tx.create('service', made)",
      "tx.update('service', { ...service, spec })",
      "tx.update(\n  'service',\n  { ...service, ...(isBack && { previousSpec: old.spec }) },\n)",
      "tx.update('service', withNewImage(service))",
    ])
      assert.equal(writesOfSpecs(call).length, 1, call)
    assert.deepEqual(writesOfSpecs("tx.update('service', { ...service, sleep: { kind, specVersion: 1 } })"), [])
  })
})
