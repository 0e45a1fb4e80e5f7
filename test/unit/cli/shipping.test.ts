import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { Context } from '#cli/context.js'
import type { ProjectPath } from '#cli/stack/paths/project-path.js'
import { removeAddedCr } from '#cli/stack/shipping/line-endings.js'
import { shipPaths, type Shipment } from '#cli/stack/shipping/ship-paths.js'
import { attempt, findShippedTree } from '#cli/stack/shipping/shipped-tree.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { isImageReference } from '#model/images/image-reference.js'
import { digestOf } from '#sys/digest.js'
import { asRoot } from '#test/support/skip.js'

describe("shipping a project's paths", () => {
  let top: string
  let folder: string
  let sent: Buffer[]
  let hasAll: boolean
  beforeEach(() => {
    top = mkdtempSync(join(tmpdir(), 'skep-shipping-'))
    mkdirSync((folder = join(top, 'project')))
    sent = []
    hasAll = false
  })
  afterEach(() => rmSync(top, { recursive: true }))

  const environment = { PATH: process.env['PATH'], GIT_CONFIG_GLOBAL: '/dev/null' }
  const at = (name: string): string => resolve(folder, name)
  const git = (directory: string, ...words: string[]): void =>
    void execFileSync('git', ['-C', at(directory), ...words], { env: environment, stdio: 'ignore' })
  function write(files: Record<string, string>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(at(name)), { recursive: true })
      writeFileSync(at(name), content)
    }
  }
  const stacks = {
    listMissingFiles: async (_stack: string, ids: string[]) => (hasAll ? [] : ids),
    async addFiles(_stack: string, digest: string, archive: Readable) {
      const bytes = await buffer(archive)
      assert.equal(digestOf(bytes), digest)
      sent.push(bytes)
    },
  }
  const pathOf = (written: string, kind: ProjectPath['kind'] = 'ship'): ProjectPath => ({
    ...{ written, path: at(written), found: 'directory', kind, reason: '' },
    ...{ real: at(written), place: 'project', contents: 'files' },
    mounts: [{ service: 'web', source: at(written), target: '/app', readOnly: false }],
  })
  async function ship(written: string, others: ProjectPath[] = [], stack = 'shop'): Promise<Shipment> {
    const context = { api: { stacks }, environment } as unknown as Context
    const services = { web: { volumes: [{ target: '/app' }, { target: '/app/node_modules' }] } }
    return (await shipPaths(context, stack, { folder, services }, [pathOf(written), ...others])) as Shipment
  }
  async function mountOf(written: string, stack?: string) {
    const spec: ServiceSpec = {
      TaskTemplate: { ContainerSpec: { Mounts: [{ Type: 'bind', Source: at(written), Target: '/app' }] } },
    }
    ;(await ship(written, [], stack)).mountIn([spec])
    return spec.TaskTemplate?.ContainerSpec?.Mounts?.[0]
  }
  const idOf = async (written: string, stack?: string): Promise<unknown> =>
    (await mountOf(written, stack))?.ImageOptions?.Skep?.FixedImage?.WantedID
  /** The mode, owner and name of each entry, as GNU tar reads them. */
  async function list(shipment: Shipment): Promise<string[]> {
    await shipment.upload()
    const text = execFileSync('tar', ['-tv', '--numeric-owner'], { input: sent.at(-1), env: environment }).toString()
    return text
      .trimEnd()
      .split('\n')
      .map((line) => line.replace(/ +\d+ \S+ \S+ content/, ' .'))
  }
  const namesIn = async (shipment: Shipment): Promise<string[]> =>
    (await list(shipment)).map((line) => line.split(' ').slice(2).join(' '))

  it('has an id that depends on names, modes, contents and the stack, and not on times, the umask or the clone', async () => {
    write({ 'conf/b': 'two', 'conf/a': 'one' })
    const id = await idOf('./conf')
    folder = join(top, 'clone')
    write({ 'conf/a': 'one', 'conf/b': 'two' })
    utimesSync(at('conf/a'), 5, 5)
    chmodSync(at('conf/b'), 0o664)
    chmodSync(at('conf'), 0o2775)
    assert.equal(await idOf('./conf'), id)
    const ids = [id, await idOf('./conf', 'Shop')]
    for (const change of [
      () => write({ 'conf/a': 'ONE' }),
      () => chmodSync(at('conf/a'), 0o755),
      () => mkdirSync(at('conf/empty')),
      () => symlinkSync('a', at('conf/link')),
    ]) {
      change()
      ids.push(await idOf('./conf'))
    }
    assert.equal(new Set(ids).size, 6)
  })

  describe('from another clone', () => {
    const key = '-----BEGIN PRIVATE KEY-----'
    function clone(umask: string, ...flags: string[]): void {
      folder = mkdtempSync(join(top, 'clone-'))
      const words = ['-c', `umask ${umask}; git clone -q "$@"`, 'sh', ...flags, join(top, 'project'), folder]
      execFileSync('sh', words, { env: environment })
    }
    beforeEach(() => {
      write({
        'conf/sub/a': 'a\nb\n',
        'conf/run': 'run\n',
        'conf/dos': 'a\r\n',
        'conf/a.bat': 'a\r\n',
        password: 'a\n',
      })
      write({ '.gitattributes': '*.bat eol=crlf' })
      chmodSync(at('conf/run'), 0o755)
      git('.', 'init')
      git('.', 'add', '.')
      git('.', '-c', 'user.name=A', '-c', 'user.email=a@example.com', 'commit', '-m', 'a')
    })

    it('has the same files, whatever its umask and its line endings', async () => {
      const listIds = async (): Promise<unknown[]> => [await idOf('./conf'), await idOf('./conf/run')]
      const ids = await listIds()
      for (const [umask, ...flags] of [['027'], ['077'], ['002'], ['022', '-c', 'core.autocrlf=true']]) {
        clone(umask ?? '', ...flags)
        assert.deepEqual(await listIds(), ids, umask)
      }
      await (await ship('./conf/a.bat')).upload()
      assert.ok(sent.at(-1)?.includes('a\r\n'))
    })

    it('keeps keys private', async () => {
      for (const umask of ['027', '077']) {
        clone(umask)
        write({ 'conf/key': key, keyfile: '' })
        for (const name of ['conf/key', 'keyfile']) chmodSync(at(name), 0o600)
        assert.ok((await list(await ship('./conf'))).includes('-rw------- 1000/1000 ./key'))
        assert.deepEqual(await list(await ship('./keyfile')), ['-rw------- 1000/1000 .'])
      }
    })

    it('has the same secrets and configs, but refuses to change a secret that the stack has with CRLF', async () => {
      clone('022', '-c', 'core.autocrlf=true')
      const read = async (kind: 'secrets' | 'configs', Changes: object[]): Promise<string> => {
        const own = [{ Name: 'shop_pw', Data: readFileSync(at('password'), 'base64') }]
        const context = { api: { plans: { make: async () => ({ Changes }) } }, environment } as unknown as Context
        const none = { own: [], kept: [], nameOf: new Map() }
        const objects = {
          secrets: none,
          configs: none,
          [kind]: { own, kept: [], nameOf: new Map([['pw', 'shop_pw']]) },
        }
        await removeAddedCr(context, 'shop', { [kind]: { pw: { file: at('password') } } }, objects)
        return atob(own[0]?.Data ?? '')
      }
      assert.deepEqual([await read('secrets', [{}]), await read('configs', [])], ['a\n', 'a\n'])
      await assert.rejects(
        read('secrets', []),
        /the secret shop_pw has CRLF line endings.* "eol=crlf" in .gitattributes/,
      )
      write({ '.gitattributes': 'password eol=crlf\n' })
      assert.equal(await read('secrets', []), 'a\r\n')
    })
  })

  it('keeps modes, empty directories and odd names, and gives private files to one fixed owner', async () => {
    write({ 'conf/run': '', 'conf/key': 'secret', 'conf/a b\n': '', 'conf/ä': '' })
    writeFileSync(Buffer.from(`${at('conf')}/\xff`, 'latin1'), '')
    mkdirSync(at('conf/empty'))
    chmodSync(at('conf/run'), 0o755)
    chmodSync(at('conf/key'), 0o600)
    assert.deepEqual(await list(await ship('./conf')), [
      'drwxr-xr-x 0/0 ./',
      '-rw-r--r-- 0/0 ./a b\\n',
      'drwxr-xr-x 0/0 ./empty/',
      '-rw------- 1000/1000 ./key',
      '-rwxr-xr-x 0/0 ./run',
      '-rw-r--r-- 0/0 ./\\303\\244',
      '-rw-r--r-- 0/0 ./\\377',
    ])
    assert.deepEqual(await list(await ship('./conf/key')), ['-rw------- 1000/1000 .'])
  })

  asRoot(it)("ignores the project's owner, and keeps an owner that was chosen for a private file", async () => {
    write({ 'conf/key': 'secret', 'conf/open': '' })
    chmodSync(at('conf/key'), 0o600)
    const id = await idOf('./conf')
    for (const name of ['.', 'conf', 'conf/key', 'conf/open']) chownSync(at(name), 501, 20)
    assert.equal(await idOf('./conf'), id)
    chownSync(at('conf/key'), 999, 999)
    assert.deepEqual(await list(await ship('./conf/key')), ['-rw------- 999/999 .'])
  })

  it('gives each path a valid image name of its own', async () => {
    const paths = ['.', './nginx.conf', './a/b', './a-b', './a b', './.env', './ä', '../shared', `./${'x'.repeat(200)}`]
    write(Object.fromEntries(paths.slice(1).map((path) => [path, ''])))
    const names = await Promise.all(paths.map(async (path) => (await mountOf(path, 'My_-Shop'))?.Source ?? ''))
    assert.deepEqual([names.filter(isImageReference), new Set(names).size], [names, paths.length])
    assert.equal((await mountOf('./nginx.conf'))?.Source, 'shipped.invalid/shop:nginx.conf')
  })

  it('leaves out .git, data and what git ignores, also in a submodule, and names what a container will miss', async () => {
    write({ '.gitignore': '.env\nnode_modules\n*.pyc\n*.lög\ndist', '.env': '', 'a.pyc': '', 'a.lög': '', app: '' })
    write({ 'node_modules/x': '', 'data/rows': '', 'sub/.gitignore': 'local', 'sub/local': '', 'dist/site/a.pyc': '' })
    git('.', 'init')
    git('sub', 'init')
    const shipment = await ship('.', [pathOf('./data', 'volume')])
    assert.deepEqual(await namesIn(shipment), ['./', './.gitignore', './app', './sub/', './sub/.gitignore'])
    assert.match(
      shipment.notes.join('\n'),
      /^What git ignores is not shipped: \.\/\.env, \.\/a\.lög, \.\/dist and 1 more\. [^\n]+$/,
    )
    assert.match((await ship('.', [pathOf('./.env')])).notes.join(), /not shipped: \.\/a\.lög, /)
    assert.deepEqual(await namesIn(await ship('./dist')), ['./', './site/', './site/a.pyc'])
    assert.deepEqual(await namesIn(await ship('./dist/site')), ['./', './a.pyc'])
  })

  it('never ships what a link outside points to, and names links, sockets and FIFOs', async () => {
    write({ '../secret': 'password', 'conf/real': '', other: 'password' })
    symlinkSync(at('../secret'), at('conf/absolute'))
    symlinkSync('../other', at('conf/beside'))
    symlinkSync('real', at('conf/inside'))
    execFileSync('mkfifo', [at('conf/pipe')])
    const shipment = await ship('./conf')
    assert.deepEqual((await namesIn(shipment)).slice(2), ['./beside -> ../other', './inside -> real', './real'])
    assert.ok(!sent[0]?.includes('password'))
    assert.match(shipment.notes[0] ?? '', /FIFOs and devices are not shipped: \.\/conf\/pipe\./)
    assert.match(shipment.notes[1] ?? '', /without their targets: \.\/conf\/absolute, \.\/conf\/beside\./)
    assert.deepEqual(await list(await ship('./conf/beside')), ['-rw-r--r-- 0/0 .'])
    symlinkSync(top, at('up'))
    await assert.rejects(
      ship('./conf/absolute', [pathOf('./up/secret'), pathOf('./conf/pipe')]),
      /absolute leads out of the project.*\n\.\/up\/secret leads out of the project.*\n\.\/conf\/pipe is a socket, FIFO/,
    )
  })

  it('refuses too many bytes or files before it reads any, and a name that a layer would lose', async () => {
    write({ 'big/file': '', 'many/a': '', 'many/b/c': '', 'odd/.wh.a': '' })
    truncateSync(at('big/file'), 50 * 1024 ** 3)
    await assert.rejects(ship('./big'), /\.\/big has more than 1024 MiB.*x-paths: \{\.\/big: volume\}/)
    await assert.rejects(ship('./odd'), /cannot ship \.\/odd\/\.wh\.a/)
    const find = (files: number) =>
      findShippedTree(pathOf('./many'), {
        project: folder,
        dataPaths: [],
        listIgnored: async () => [],
        limits: { files, bytes: 1 },
      })
    assert.equal((await find(4)).files.length, 4)
    await assert.rejects(find(3), /\.\/many has more than 3 files.*x-paths/)
  })

  it('names an unreadable file with its remedy', () => {
    const read = (): never => {
      throw Object.assign(new Error('EACCES'), { code: 'EACCES' })
    }
    assert.throws(() => attempt('./key', read), /cannot ship \.\/key: permission denied\. Make it readable/)
  })

  it('sends only what is missing, and refuses a file that has changed since it was read', async () => {
    write({ 'conf/a': 'one' })
    const shipment = await ship('./conf')
    write({ 'conf/a': 'three' })
    await assert.rejects(shipment.upload(), /\.\/conf\/a has changed during the deployment/)
    hasAll = true
    await shipment.upload()
    assert.deepEqual(sent, [])
  })
})
