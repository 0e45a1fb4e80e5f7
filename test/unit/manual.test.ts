import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parse } from 'yaml'
import { currentRelease, isAtLeast } from '#model/release.js'
import { pageUpdates } from '../../scripts/manual-tables.js'
import { formatDescribedTable, generatedTable, parseRows } from '../../scripts/markdown-table.js'
import { readBlocks, readSteps } from '../support/manual/console-page.js'

const root = join(import.meta.dirname, '../..')
const read = (path: string): string => readFileSync(join(root, path), 'utf8')
const withoutCodeBlocks = (text: string): string => text.replaceAll(/^ *```.*?^ *```/gms, '')
const listPages = (directory: string): string[] => listFiles(directory).filter((path) => path.endsWith('.md'))
const pages = ['README.md', ...listPages('docs')]

function listFiles(directory: string): string[] {
  return readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile())
}

/** The anchors that GitHub gives to the headings of a page. */
function listAnchors(page: string): string[] {
  return [...withoutCodeBlocks(read(page)).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )
}

/** The targets of a page's links into the repository, from its root and with their anchors. */
function listLinks(page: string): string[] {
  return [...withoutCodeBlocks(read(page)).matchAll(/\]\((?!https?:)([^)#]*)(#[^)]+)?\)/g)].map(
    ([, file, anchor = '']) => (file ? join(dirname(page), file) : page) + anchor,
  )
}

function isBroken(link: string): boolean {
  const [file = '', anchor] = link.split('#')
  return !existsSync(join(root, file)) || (anchor !== undefined && !listAnchors(file).includes(anchor))
}

/** Fails with all that `find` returns, each after the name of its file. */
function assertNone(files: readonly string[], find: (file: string) => readonly string[]): void {
  assert.notEqual(files.length, 0)
  assert.deepEqual(
    files.flatMap((file) => find(file).map((found) => `${file}: ${found}`)),
    [],
  )
}

describe('the manual', () => {
  for (const [page, update] of Object.entries(pageUpdates))
    it(`matches the source in ${page}: after a change, run \`npm run docs\``, () => {
      assert.equal(read(page), update(read(page)))
    })

  it('describes each row that `npm run docs` has added', () => {
    assertNone(Object.keys(pageUpdates), (page) =>
      parseRows(generatedTable.exec(read(page))?.[0] ?? '')
        .filter((cells) => cells.includes(''))
        .map(String),
    )
  })

  it('keeps the description of a generated row', () => {
    const header = '| name | meaning |\n| --- | --- |\n'
    const kept = '| kept | on \\| off |\n'
    assert.equal(
      formatDescribedTable(['name', 'meaning'], ['kept', 'new'], `${header}| gone | text |\n${kept}`),
      `${header}${kept}| new |  |\n`,
    )
  })

  it('links only to files and headings that exist', () => {
    assertNone([...pages, 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', ...listPages('examples')], (page) =>
      listLinks(page).filter(isBroken),
    )
  })

  it('has the pages and headings that errors, help, comments and examples name', () => {
    const files = ['.ci', 'agent', 'examples', 'manager', 'proto', 'scripts', 'src', 'test'].flatMap(listFiles)
    // The page of another project follows the address of its repository and a comma.
    const mention = /docs\/(?<!github\.com\/\S+(?:,[\s*]+)?docs\/)[\w/-]+\.(?:md|png)(?:#[\w-]+)?/g
    assertNone([...files, '.gitattributes', '.oxlintrc.json'], (file) =>
      (read(file).match(mention) ?? []).filter(isBroken),
    )
  })

  it("lists every page in the README's index or in the index of commands", () => {
    const listed = new Set(['README.md', ...listLinks('README.md'), ...listLinks('docs/cli/README.md')])
    assertNone(pages, (page) => (listed.has(page) ? [] : ['is not listed']))
  })

  it('has a test that follows each guide', () => {
    const tests = listFiles('test/e2e').filter((path) => /\/guide-[^/]+\.test\.ts$/.test(path))
    assertNone(listPages('docs/guides'), (guide) =>
      tests.some((test) => read(test).includes(`'${guide}'`)) ? [] : ['has no test/e2e/manual/guide-NAME.test.ts'],
    )
  })

  it("shows in the README all lines for skep that the shop's Compose file has", () => {
    const shown = readBlocks(read('README.md')).find(({ language }) => language === 'yaml')
    const listKeys = (text: string): unknown[] => (text.match(/^ *x-.*/gm) ?? []).map((line): unknown => parse(line))
    assert.deepEqual(listKeys(shown?.text ?? ''), listKeys(read('examples/shop/compose.yml')))
  })

  it('leads to a proven backup by the same seven commands in the README and the tutorial', () => {
    const listFirstCommands = (page: string): string[] =>
      readSteps(read(page).replaceAll(/^<!--.*/gm, ''))
        .flatMap((step) => ('command' in step ? step.command.replace(/ +#.*/, '').split(/&&|[;|]/) : []))
        .slice(0, 7)
    assert.deepEqual(listFirstCommands('README.md'), listFirstCommands('docs/tutorial.md'))
    assert.equal(listFirstCommands('README.md').at(-1), 'skep backup test shop')
  })

  it('names releases only on the page of data formats and in the output of commands', () => {
    const exempt = ['docs/reference/formats.md']
    assertNone(
      pages.filter((page) => !exempt.includes(page)),
      (page) => {
        const text = read(page).replaceAll(/^```console.*?^```/gms, '')
        const versions = text.match(/(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)/g) ?? []
        return versions.filter((version) => isAtLeast(version, '0.1.0') && isAtLeast(currentRelease, version))
      },
    )
  })

  it('names only source files that exist in the pages for developers', () => {
    const path = /(?<=`)(?:agent|manager|proto|scripts|src|test)\/[\w./-]*(?=`)/g
    assertNone(listPages('docs/internals'), (page) => (read(page).match(path) ?? []).filter(isBroken))
  })

  it("lists all of the leader's loops", () => {
    const imports = read('manager/leader-loops.ts').matchAll(/^import \{ \w+Loops?\b.* from '\.\/(.*)\.js'$/gm)
    const page = read('docs/internals/architecture.md')
    assertNone(
      [...imports].map(([, module]) => `${module}.ts`),
      (file) => (page.includes(`| \`${file}\` |`) ? [] : ['is not listed']),
    )
  })
})
