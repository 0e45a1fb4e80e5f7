import { strict as assert } from 'node:assert'
import {
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { removeTree, removeTreeHere } from '#sys/remove-tree.js'

describe('removeTree', () => {
  let root: string
  beforeEach(() => (root = mkdtempSync('/tmp/skep-remove-')))
  afterEach(() => rmSync(root, { recursive: true, force: true }))

  for (const [name, remove] of Object.entries({ removeTree, removeTreeHere })) {
    it(`removes directories with their contents, files, and links without their targets (${name})`, async () => {
      const tree = join(root, 'tree')
      mkdirSync(join(tree, 'a/b/c'), { recursive: true })
      for (let i = 0; i < 100; i++) writeFileSync(join(tree, `a/b/f${i}`), 'x')
      writeFileSync(Buffer.concat([Buffer.from(`${tree}/`), Buffer.from([0xff, 0xfe])]), 'x')
      mkdirSync(join(root, 'kept'))
      writeFileSync(join(root, 'kept/file'), 'x')
      symlinkSync(join(root, 'kept'), join(tree, 'a/link'))
      symlinkSync(join(root, 'kept'), join(root, 'link'))
      await remove(tree)
      await remove(tree)
      await remove(join(root, 'link'))
      assert.deepEqual(
        [existsSync(tree), existsSync(join(root, 'link')), existsSync(join(root, 'kept/file'))],
        [false, false, true],
      )
      await remove(join(root, 'kept/file'))
      assert(!existsSync(join(root, 'kept/file')))
    })

    it(`removes directories that are nested deeper than the longest path (${name})`, async () => {
      const tree = join(root, 'deep')
      mkdirSync(tree)
      const below = 'below'.padEnd(40, '-')
      let fd = openSync(tree, constants.O_DIRECTORY)
      for (let depth = 0; depth < 200; depth++) {
        const here = `/proc/self/fd/${fd}`
        for (const name of [below, 'beside']) mkdirSync(`${here}/${name}`)
        writeFileSync(`${here}/file`, 'x')
        const next = openSync(`${here}/${below}`, constants.O_DIRECTORY)
        closeSync(fd)
        fd = next
      }
      closeSync(fd)
      await remove(tree)
      assert(!existsSync(tree))
      assert.equal(
        readdirSync('/proc/self/fd').filter(
          (one) => existsSync(`/proc/self/fd/${one}`) && readlinkSync(`/proc/self/fd/${one}`).startsWith(root),
        ).length,
        0,
        'all folders are closed',
      )
    })
  }

  it('follows no link that replaces a directory during the removal', async () => {
    const tree = join(root, 'tree')
    mkdirSync(join(root, 'kept'))
    for (let i = 0; i < 40; i++) writeFileSync(join(root, `kept/f${i}`), 'x')
    // The directory that is read second is replaced while the first one is emptied.
    for (const name of ['a', 'b']) {
      mkdirSync(join(tree, name), { recursive: true })
      for (let i = 0; i < 200; i++) writeFileSync(join(tree, name, `f${i}`), 'x')
    }
    const [first = '', second = ''] = readdirSync(tree)
    const removal = removeTree(tree)
    // A few files are removed in each turn of the event loop.
    while (readdirSync(join(tree, first)).length === 200) await new Promise((resolve) => setImmediate(resolve))
    renameSync(join(tree, second), join(root, 'was'))
    symlinkSync(join(root, 'kept'), join(tree, second))
    await assert.rejects(removal)
    assert.equal(readdirSync(join(root, 'kept')).length, 40)
  })
})
