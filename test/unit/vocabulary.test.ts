import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { shortHelp } from '#cli/root-help.js'

const root = join(import.meta.dirname, '../..')

/** The pages for users. Those in docs/cli are the help of every command, which another test checks. */
const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md') && !name.startsWith('internals'))
  .map((name) => `docs/${name}`)

const texts = [
  { name: 'skep --help', text: shortHelp() },
  ...['README.md', ...pages].map((name) => ({ name, text: readFileSync(join(root, name), 'utf8') })),
]

/** Splits a page into its paragraphs, list items and table rows, without code blocks and headings. */
const listPassages = (text: string): string[] => text.replaceAll(/^ *```[^]*?^ *```|^#.*/gm, '').split(/\n(?=\n|\||- )/)

/** Names in code, flags and link targets never change, so they may have any word. */
const proseOf = (passage: string): string =>
  passage.replaceAll(/`[^`]*`|\]\([^)]*\)|--[\w-]+|[[*]/g, '').replaceAll(/\s+/g, ' ')

function misusesCluster(passage: string, page = ''): boolean {
  const prose = proseOf(passage)
  if (/\bcluster (volume|state|manager|node|object)|cluster-wide/i.test(prose)) return true
  return (
    /\bclusters?\b/i.test(prose) &&
    !/member|replica|primar(y|ies)|slot|x-cluster|clusters\.md|#clusters/i.test(passage + page)
  )
}

const holdOfStack =
  /\b(on|a|the|its|no|admin's) hold\b|\bholds? (a |the |any )?stack|\bstack (\w+ ){1,2}held\b|\bheld stack|(stack|,) hold\b/gi

const misusesHold = (passage: string): boolean =>
  /\b(holds?|holding|held)\b/i.test(proseOf(passage).replaceAll(holdOfStack, ''))

function listMisuses(isMisuse: (passage: string, page: string) => boolean): string[] {
  return texts.flatMap(({ name, text }) =>
    listPassages(text)
      .filter((passage) => isMisuse(passage, name))
      .map((passage) => `${name}: ${passage.trim()}`),
  )
}

describe('the words of the help and the manual', () => {
  it('say "cluster" only beside its members or a link to its guide, and otherwise "swarm" or "CSI volume"', () => {
    assert.ok(misusesCluster('Add a host to the cluster.'))
    assert.ok(misusesCluster('Each replica has a cluster volume.'))
    assert.deepEqual(listMisuses(misusesCluster), [])
  })

  it('say "hold" only of a stack, and otherwise "contain", "keep", "wait" or "apply"', () => {
    assert.ok(misusesHold('The backup of a stack holds its secrets.'))
    assert.deepEqual(listMisuses(misusesHold), [])
  })
})
