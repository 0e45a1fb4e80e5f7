import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { apiRoutes } from '#api/routes.js'
import { apiFieldsPage } from '../../scripts/api-fields.js'
import { fakeDeps } from '../support/fake-backends.js'

const root = join(import.meta.dirname, '../..')
const readPage = (path: string): string => readFileSync(join(root, path), 'utf8')
const withoutCodeBlocks = (text: string): string => text.replaceAll(/^```.*?^```/gms, '')
const pages = ['README.md', ...readdirSync(join(root, 'docs')).map((name) => `docs/${name}`)].filter((path) =>
  path.endsWith('.md'),
)

/** The anchors that GitHub gives to the headings of a page. */
function listAnchors(page: string): string[] {
  return [...withoutCodeBlocks(readPage(page)).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )
}

describe('the pages of the manual', () => {
  it('list the fields that skep adds to the API: after a change, run `npm run docs`', () => {
    assert.equal(readPage('docs/api-fields.md'), apiFieldsPage())
  })

  it('list the routes that skep adds to the API', () => {
    const page = readPage('docs/api.md').replaceAll(/\/(NAME|ID)\b/g, '/:')
    const missing = apiRoutes(fakeDeps())
      .map(({ method, path }) => `${method} ${path.replaceAll(/:\w+/g, ':')}`)
      .filter((route) => route.includes(' /skep/') && !page.includes(`\`${route}`))
    assert.deepEqual(missing, [])
  })

  it('link only to files and headings that exist', () => {
    const broken = pages.flatMap((page) =>
      [...withoutCodeBlocks(readPage(page)).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)]
        .filter(([, file, anchor]) => {
          const target = file ? join(dirname(page), file) : page
          return !existsSync(join(root, target)) || (anchor !== undefined && !listAnchors(target).includes(anchor))
        })
        .map(([link]) => `${page}: ${link}`),
    )
    assert.deepEqual(broken, [])
  })
})
