import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { getXattr, setXattr } from '#engine/kernel/xattr.js'
import { MoveNode } from '../support/data/move-node.js'

describe('the steps that turn a directory into a volume', () => {
  let root: string
  let directory: string
  let node: MoveNode
  const move = { moveId: 'move1', volumes: ['rows'] }

  beforeEach(async () => {
    root = fs.mkdtempSync('/var/tmp/skep-directory-')
    directory = join(root, 'db')
    fs.mkdirSync(join(directory, 'dumps'), { recursive: true })
    fs.writeFileSync(join(directory, 'table'), 'first')
    node = await new MoveNode('node', join(root, 'volumes'), new Map()).start()
  })
  afterEach(async () => {
    await node.moves.end()
    for (const mount of mountsBelow(root)) unmountAll(mount.target)
    fs.rmSync(root, { recursive: true, force: true })
  })

  const prepare = (parts: string[] = [], path = directory): Promise<unknown> =>
    node.finish({ ...move, step: 'prepareDirectory', directory: path, parts, labels: { of: 'shop' } })
  const copy = (pass: 'first' | 'last'): Promise<unknown> =>
    node.finish({ ...move, step: 'copyDirectory', directory, pass })
  const list = (folder: string): string[] =>
    execFileSync('find', [folder, '-printf', '%P %y %U:%G %m %n %l %T@\\n'], { encoding: 'utf8' }).split('\n').sort()

  it('keep owners, modes, links and attributes, also across a restart, and leave the directory as it is', async () => {
    const table = join(directory, 'table')
    fs.chownSync(directory, 999, 998)
    fs.chmodSync(directory, 0o700)
    fs.chownSync(table, 999, 998)
    fs.linkSync(table, join(directory, 'dumps/same'))
    fs.symlinkSync('/etc/passwd', join(directory, 'link'))
    setXattr(table, 'user.kind', Buffer.from('rows'))
    fs.writeFileSync(join(directory, 'gone'), '')
    await prepare(['dumps'])
    await copy('first')
    // A write through mmap may change neither the size nor the time.
    execFileSync('cp', ['--preserve=timestamps', table, join(root, 'time')])
    fs.writeFileSync(table, 'later')
    execFileSync('touch', ['-r', join(root, 'time'), table])
    fs.rmSync(join(directory, 'gone'))
    const before = list(directory)
    await node.start()
    await copy('last')
    await node.finish({ ...move, step: 'adopt' })
    const folder = node.volumes.folder('rows')
    assert.deepEqual([list(folder), list(directory)], [before, before])
    assert.equal(fs.readFileSync(join(folder, 'table'), 'utf8'), 'later')
    assert.equal(String(getXattr(join(folder, 'table'), 'user.kind')), 'rows')
    assert.deepEqual(node.volumes.labelsOf('rows'), { of: 'shop' })
  })

  it('refuse what the tasks could not go on with', async () => {
    fs.symlinkSync('../..', join(directory, 'out'))
    await assert.rejects(prepare([], join(root, 'none')), /there is no directory/)
    await assert.rejects(prepare([], join(directory, 'table')), /is no directory/)
    await assert.rejects(prepare([], root), /where skep keeps volumes/)
    await assert.rejects(prepare(['out']), /is missing or leads out/)
    node.running.set(directory, [{ name: 'shell', isTask: false }])
    await assert.rejects(prepare(), /the container shell can write/)
  })

  it('make no last pass while a container can write', async () => {
    node.running.set(directory, [{ name: 'db.1', isTask: true }])
    await prepare()
    await copy('first')
    await assert.rejects(copy('last'), /the container db.1 can write/)
  })

  it('free a disk that the copy fills', async () => {
    fs.mkdirSync(node.root, { recursive: true })
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=2m', 'tmpfs', node.root])
    await prepare()
    fs.writeFileSync(join(directory, 'large'), randomBytes(4 * 1024 ** 2))
    await assert.rejects(copy('first'), /disk.*full/)
    assert.deepEqual([fs.readdirSync(join(node.root, '.incoming')), node.volumes.has('rows')], [[], false])
  })
})
