import { strict as assert } from 'node:assert'
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { checkRsync } from '#engine/volume/rsync.js'
import { connectedStreams } from '#sys/connected-streams.js'
import { receiveTree, sendTree } from '#engine/volume/tree-copy.js'
import { readIfPresent } from '#sys/files.js'
import { eventually } from '../support/eventually.js'
import { loadTypeScript } from '../support/typescript-loader.js'

describe('a copy of a tree by rsync', () => {
  let root: string
  let source: string
  let copy: string

  beforeEach(() => {
    root = mkdtempSync('/tmp/skep tree%copy-')
    mkdirSync((source = join(root, 'source')))
    mkdirSync((copy = join(root, 'copy')))
  })

  afterEach(() => {
    for (const { target } of mountsBelow(root)) unmountAll(target)
    rmSync(root, { recursive: true, force: true })
  })

  const shell = (cwd: string, script: string): string =>
    execFileSync('sh', ['-ec', script], { cwd, encoding: 'latin1' })

  async function pass(isExact: boolean, onBytes: (cut: () => void) => void = () => undefined): Promise<void> {
    const [sender, receiver] = connectedStreams()
    const common = { isExact, environment: process.env, signal: new AbortController().signal }
    const sent = sendTree(sender, { ...common, folder: source }).catch(() => undefined)
    try {
      await receiveTree(receiver, { ...common, folder: copy }, () => onBytes(() => sender.destroy()))
    } finally {
      await sent
    }
  }

  /** All that has to be the same, as other programs than rsync see it. ACLs are among the extended attributes. */
  const describeTree = (folder: string): string =>
    shell(
      folder,
      `find . -printf '%p %y %m %U:%G %T@ %l\\n' | sort
       find . ! -type d -exec stat -c '%n %h %s %t:%T' {} + | sort
       find . -type f -exec sha256sum {} + | sort
       find . -print0 | sort -z | xargs -0 getfattr -h -d -m - -e hex`,
    )

  const assertSame = (): void => assert.equal(describeTree(copy), describeTree(source))

  /** The processes whose command line names the test's directory. */
  const processes = (): string[] =>
    readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && readIfPresent(`/proc/${pid}/cmdline`)?.includes(root))

  it('has the same contents, owners, modes, links, attributes, special files and times', async () => {
    shell(
      source,
      `mkdir -p deep/er empty; echo one > deep/file; ln deep/file deep/er/link; echo two > "$(printf 'odd \\377\\n*')"
       echo three > program; chown 70000:70001 program; chmod 6711 program
       setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 program
       ln -s /nowhere absolute; ln -s ../../.. upward; chown -h 7:8 absolute; setfattr -h -n trusted.link -v 1 absolute
       mknod device c 240 7; mkfifo fifo
       "${process.execPath}" -e 'require("net").createServer().listen("socket", () => process.exit())'
       setfattr -n user.long -v "$(seq 500 | tr -d '\\n')" deep/file; setfattr -n trusted.root -v 1 .
       setfacl -m u:77:rw deep/file fifo socket device; setfacl -d -m g:78:rx deep
       chown 999:998 .; chmod 2710 .; touch -h -d '2001-02-03 04:05:06.123456789' deep/file absolute empty .`,
    )
    assert.ok(statSync(join(source, 'socket')).isSocket())
    await pass(false)
    assertSame()
    await pass(true)
    assertSame()
  })

  it('keeps the time of the last access of a file', async () => {
    shell(source, 'echo one > file; touch -a -d @1000000000 file')
    // Only one pass, because Debian's rsync 3.2.7 ignores --open-noatime, and so changes the source's time.
    await pass(false)
    assert.equal(statSync(join(copy, 'file')).atimeMs, 1e12)
  })

  it('follows all kinds of changes between the passes', async () => {
    shell(
      source,
      `mkdir -p gone/below folder; echo 1 > gone/below/file; echo 2 > file; echo 3 > folder/file; seq 9999 > shrinks
       echo 4 > marked; setfattr -n user.old -v 1 marked .; setfacl -m u:77:r marked; ln -s file link; echo 5 > timed
       echo 6 > program; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 program
       touch -d '2001-02-03 04:05:06.1' timed`,
    )
    await pass(false)
    shell(
      source,
      `rm -r gone folder file; mkdir file; echo 2 > folder; truncate -s 10 shrinks; ln -sfn marked link
       setfattr -x user.old marked .; setfacl -b marked; chown 5:5 marked; touch -d '2001-02-03 04:05:06.2' timed
       echo 7 > program; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 program`,
    )
    await pass(true)
    assertSame()
  })

  it('separates files that are no longer hard links of each other, and links new ones', async () => {
    shell(source, 'echo old > a; ln a b; ln a c; echo same > d; ln d e; echo new > f')
    await pass(false)
    shell(source, 'rm b e; echo new > b; cp -p d e; ln f g')
    await pass(true)
    assertSame()
  })

  it('keeps holes, also one that was punched between the passes', async () => {
    writeFileSync(join(source, 'punched'), randomBytes(4 << 20))
    shell(source, 'echo start > sparse; truncate -s 20M sparse; echo middle >> sparse; truncate -s 40M sparse')
    await pass(false)
    shell(source, 'fallocate --punch-hole -o 1M -l 2M punched')
    await pass(true)
    assertSame()
    for (const name of ['sparse', 'punched'])
      assert.ok(statSync(join(copy, name)).blocks <= statSync(join(source, name)).blocks + 64, name)
  })

  it('leaves no old data where a file now ends with zeros', async () => {
    writeFileSync(join(source, 'file'), randomBytes(1 << 20))
    await pass(false)
    shell(source, 'truncate -s 64K file; truncate -s 1M file')
    const { ino } = statSync(join(copy, 'file'))
    await pass(true)
    assertSame()
    // A new rsync would get it right in place too.
    assert.notEqual(statSync(join(copy, 'file')).ino, ino)
  })

  it('searches for zeros in the exact pass only if the source has a hole', async () => {
    const blocksOf = (name: string): number => statSync(join(copy, name)).blocks
    writeFileSync(join(source, 'zeros'), Buffer.alloc(1 << 20))
    writeFileSync(join(source, 'punched'), randomBytes(1 << 20))
    await pass(true)
    assert.ok(blocksOf('zeros') >= 2048)
    shell(source, 'fallocate --punch-hole -o 64K -l 64K punched')
    await pass(true)
    assertSame()
    assert.ok(blocksOf('punched') < 2048)
  })

  it('notices a write within the same second, at the same size', async () => {
    shell(source, `echo one > file; touch -d '2001-02-03 04:05:06.1' file`)
    await pass(false)
    shell(source, `echo two > file; touch -d '2001-02-03 04:05:06.2' file`)
    await pass(false)
    assertSame()
  })

  it('notices in the exact pass a write that changed no time, as one through mmap', async () => {
    const write = (text: string): string => shell(source, `echo ${text} > file; touch -d '2001-02-03 04:05:06.1' file`)
    write('one')
    await pass(false)
    write('two')
    await pass(false)
    assert.equal(readFileSync(join(copy, 'file'), 'utf8'), 'one\n')
    await pass(true)
    assertSame()
  })

  describe('of which a file vanishes', () => {
    /** rsync has listed the small file long before it has sent the large one. */
    function passWhileRemoving(isExact: boolean): Promise<void> {
      writeFileSync(join(source, 'a-large'), randomBytes(16 << 20))
      writeFileSync(join(source, 'b-small'), 'x')
      return pass(isExact, () => {
        if (existsSync(join(copy, 'a-large'))) rmSync(join(source, 'b-small'), { force: true })
      })
    }

    it('succeeds while the source is in use', async () => {
      await passWhileRemoving(false)
      assert.deepEqual(readdirSync(copy), ['a-large'])
    })

    it('fails in the exact pass', () => assert.rejects(passWhileRemoving(true), /exit code 24/))
  })

  it('fails in the first pass already if the target cannot store an attribute', async () => {
    shell(root, 'mount -t ramfs ramfs copy; echo 1 > source/file; setfattr -n user.a -v 1 source/file')
    await assert.rejects(pass(false), { kind: 'internal', message: /file.*not supported/ })
  })

  it('names the remedy for a disk that becomes full', async () => {
    shell(root, 'mount -t tmpfs -o size=1m tmpfs copy')
    writeFileSync(join(source, 'large'), randomBytes(16 << 20))
    await assert.rejects(pass(false), { kind: 'conflict', message: /became full.*enlarge the disk/ })
  })

  it('writes nothing through a link that an earlier pass has left', async () => {
    shell(
      root,
      'mkdir outside; echo mine > outside/file; ln -s ../outside source/dir; ln -s ../outside/file source/file',
    )
    await pass(false)
    shell(source, 'rm dir file; mkdir dir; echo theirs > dir/file; echo theirs > file')
    await pass(true)
    assertSame()
    assert.equal(shell(root, 'ls outside; cat outside/file'), 'file\nmine\n')
  })

  it('receives with the copy as its root directory', async () => {
    writeFileSync(join(source, 'large'), randomBytes(16 << 20))
    const roots = new Set<number>()
    await pass(false, () => {
      if (roots.size > 0 || !existsSync(join(copy, 'large'))) return
      for (const pid of processes())
        if (readIfPresent(`/proc/${pid}/cmdline`)?.startsWith('rsync\0--server'))
          roots.add(statSync(`/proc/${pid}/root`).ino)
    })
    assert.deepEqual([...roots], [statSync(copy).ino])
  })

  it('can be tried again after the stream was cut, and leaves no process', async () => {
    writeFileSync(join(source, 'large'), randomBytes(16 << 20))
    await assert.rejects(
      pass(false, (cut) => existsSync(join(copy, 'large')) && cut()),
      { kind: 'unavailable' },
    )
    assert.deepEqual(processes(), [])
    await pass(true)
    assertSame()
  })

  it('ends when its daemon is killed, also while it reads no stream', async () => {
    // Summing up this file takes hours.
    shell(source, 'truncate -s 8T huge')
    const script = `import { startProgram } from '#engine/volume/programs.js'
      const { SOURCE, COPY } = process.env
      startProgram(['rsync', '-r', '--checksum', SOURCE + '/', COPY], { descriptors: ['input', 'output', 'output'], env: process.env })`
    const daemon = spawn(process.execPath, [loadTypeScript, '--input-type=module', '-e', script], {
      env: { ...process.env, SOURCE: source, COPY: copy },
      stdio: 'inherit',
    })
    try {
      await eventually('rsync has forked', () => processes().length >= 3)
    } finally {
      daemon.kill('SIGKILL')
    }
    await once(daemon, 'exit')
    await eventually('rsync has ended', () => processes().length === 0)
  })

  it('names the remedy for an rsync that is missing, too old or lacks a feature', async () => {
    shell(root, 'mkdir bin; ln -s "$(command -v setpriv)" "$(command -v unshare)" bin')
    const check = (): Promise<void> => checkRsync({ PATH: join(root, 'bin') })
    const install = (output: string): void =>
      writeFileSync(join(root, 'bin/rsync'), `#!/bin/sh\necho '${output}'`, { mode: 0o755 })
    await assert.rejects(check(), { kind: 'unsupported', message: /^rsync is not installed: install rsync 3.2.3/ })
    install('rsync  version 3.1.3  protocol version 31')
    await assert.rejects(check(), /rsync 3.1.3 is too old: install/)
    install('rsync  version 3.2.7  protocol version 31\n inplace, append, no ACLs, xattrs')
    await assert.rejects(check(), /built without ACLs/)
    install('rsync  version v3.10.0  protocol version 33\n no crtimes')
    await check()
  })
})
