import { strict as assert } from 'node:assert'
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseChmod } from '#engine/build/copy/chmod.js'
import { filesHere, type CopyJob } from '#engine/build/copy/file-work.js'
import { ownerIn } from '#engine/build/copy/owner.js'
import { devicesFor, parseRunDevice } from '#engine/build/run/run-devices.js'
import { asRoot } from '#test/support/skip.js'

describe('COPY --chmod', () => {
  const mode = (text: string, from: number, isFolder = false): string => parseChmod(text)(from, isFolder).toString(8)

  it('changes modes as chmod(1) does', () => {
    assert.deepEqual(
      [
        mode('0755', 0o600),
        mode('+x', 0o644),
        mode('u=rwX,go=rX', 0o600),
        mode('u=rwX,go=rX', 0o700),
        mode('u=rwX,go=rX', 0o600, true),
        mode('go=u-w', 0o751),
        mode('a-x,u+s', 0o755),
        mode('g=', 0o777),
        mode('+t', 0o755, true),
        mode('o+w-r', 0o644),
      ],
      ['755', '755', '644', '755', '755', '755', '4644', '707', '1755', '642'],
    )
    for (const text of ['888', '10000', '9', 'u', 'z+x', '+x,', 'u=q', '+xu'])
      assert.throws(() => parseChmod(text), /invalid chmod parameter/, text)
  })
})

asRoot(describe)('files copied with COPY', () => {
  let folder: string
  let [from, root] = ['', '']
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-copy-'))
    ;[from, root] = [join(folder, 'from'), join(folder, 'root')]
    for (const path of [from, root]) mkdirSync(path)
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const { signal } = new AbortController()
  const copy = (patterns: string[], target: string, more: Partial<CopyJob> = {}): Promise<void> =>
    filesHere.copy(
      {
        root,
        from,
        patterns,
        target,
        keepParents: false,
        excludes: [],
        several: false,
        owner: { uid: 0, gid: 0 },
        ownerGiven: false,
        unpack: false,
        ...more,
      },
      signal,
    )
  const shown = (path: string): string => {
    const { mode, uid, gid } = lstatSync(join(root, path))
    return `${(mode & 0o7777).toString(8)} ${uid}:${gid}`
  }

  it('may be missing if a wildcard names them', async () => {
    writeFileSync(join(from, 'package.json'), '{}')
    await copy(['package.json', 'yarn.lock*', 'pnpm-lock.yaml*'], '/app/')
    assert.deepEqual(readdirSync(join(root, 'app')), ['package.json'])
    await copy(['none*'], '/never/')
    assert.deepEqual(readdirSync(root), ['app'])
    await assert.rejects(copy(['package.json', 'yarn.lock'], '/app/'), /stat yarn.lock: file does not exist/)
  })

  it('need a directory as destination if several are named, but not if a wildcard finds them', async () => {
    for (const name of ['a.json', 'b.json']) writeFileSync(join(from, name), name)
    await copy(['*.json'], '/all')
    assert.equal(readFileSync(join(root, 'all'), 'utf8'), 'b.json')
    await assert.rejects(copy(['a.json', 'b.json'], '/all', { several: true }), /the destination must be a directory/)
    for (const name of ['x', 'y']) mkdirSync(join(from, 'd', name), { recursive: true })
    await copy(['d/x', 'd', 'a.json'], '/merged', { several: true })
    assert.deepEqual(readdirSync(join(root, 'merged')), ['a.json', 'x', 'y'])
  })

  it('belong to the given user, and so do the directories created for them', async () => {
    writeFileSync(join(from, 'file'), 'x')
    await copy(['file'], '/a/b/c', { owner: { uid: 7, gid: 8 }, ownerGiven: true, chmod: '+x' })
    assert.deepEqual(['a', 'a/b', 'a/b/c'].map(shown), ['755 7:8', '755 7:8', '755 7:8'])
  })

  it('never replace a directory or a link to one', async () => {
    mkdirSync(join(root, 'usr/bin'), { recursive: true })
    symlinkSync('usr/bin', join(root, 'bin'))
    writeFileSync(join(root, 'usr/bin/sh'), 'shell')
    mkdirSync(join(from, 'bin'))
    writeFileSync(join(from, 'bin/tool'), 'tool')
    await assert.rejects(copy(['/'], '/'), /cannot copy to non-directory: \/bin/)
    await copy(['bin'], '/bin')
    assert.equal(readFileSync(join(root, 'usr/bin/tool'), 'utf8'), 'tool')
    writeFileSync(join(from, 'usr'), 'x')
    rmSync(join(from, 'bin'), { recursive: true })
    await assert.rejects(copy(['/'], '/'), /cannot replace to directory \/usr with file/)
    assert.equal(readFileSync(join(root, 'bin/sh'), 'utf8'), 'shell')
  })

  it('get their owners from the passwd and group files of the image', () => {
    mkdirSync(join(root, 'etc'))
    writeFileSync(join(root, 'etc/passwd'), 'app:x:5:6::/:/bin/sh\n')
    writeFileSync(join(root, 'etc/group'), 'staff:x:9:\n')
    const unknown: string[] = []
    assert.deepEqual(
      ['app', 'app:staff', '5', 'root', '7:staff', '', 'who:what'].map((spec) => {
        const { uid, gid } = ownerIn(root, spec, unknown)
        return `${uid}:${gid}`
      }),
      ['5:6', '5:9', '5:5', '0:0', '7:9', '0:0', '0:0'],
    )
    assert.deepEqual(unknown, ['who', 'what'])
  })
})

describe('RUN --device', () => {
  it('selects one device, the first of a kind, or all of a kind', () => {
    const present = ['a.com/x=0', 'a.com/x=1', 'a.com/y=0']
    const find = (...texts: string[]): string[] => devicesFor(texts.map(parseRunDevice), present)
    assert.deepEqual(find('a.com/x=1', 'name=a.com/y'), ['a.com/x=1', 'a.com/y=0'])
    assert.deepEqual(find('a.com/x=*', 'a.com/x'), ['a.com/x=0', 'a.com/x=1'])
    assert.deepEqual(find('b.com/z=0'), [])
    assert.throws(() => find('b.com/z=0,required'), /required device "b.com\/z=0" is not registered/)
    assert.throws(() => parseRunDevice('required'), /needs the name of a device/)
    assert.throws(() => parseRunDevice('a.com/x=1,b.com/y=2'), /invalid field/)
  })
})
