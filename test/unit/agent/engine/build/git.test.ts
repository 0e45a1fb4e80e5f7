import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import type { Server } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gitAddress, type GitAddress } from '#sys/git-source.js'
import { fetchGit } from '#engine/build/context/remote-sources.js'
import type { BuildSession } from '#engine/build/context/session.js'
import { Proxies } from '#registry/proxies.js'
import { serveRepositories } from '#test/support/builds/git-server.js'

describe('git repositories for builds', () => {
  const { signal } = new AbortController()
  const proxies = new Proxies({ httpProxy: '', httpsProxy: '', noProxy: '' })
  let folder: string
  let work: string
  let server: Server
  let port: number
  let requiredHeader: string | undefined
  let fetched: number
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.test', ...args], {
      cwd: work,
      encoding: 'utf8',
      env: { PATH: process.env['PATH'], HOME: folder },
    }).trim()
  const get = (text: string, session?: Partial<BuildSession>, keepGitDir = false) =>
    fetchGit(
      gitAddress(text) as GitAddress,
      keepGitDir,
      join(folder, `fetched-${fetched++}`),
      { proxies, ...(session && { session: () => Promise.resolve(session as BuildSession) }) },
      signal,
    )
  const at = (rest: string): string => `http://127.0.0.1:${port}/a.git${rest}`

  before(async () => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'skep-git-')))
    work = join(folder, 'work')
    mkdirSync(join(work, 'sub'), { recursive: true })
    mkdirSync(join(folder, 'served'))
    execFileSync('git', ['init', '-q', '-b', 'main', work])
    writeFileSync(join(work, 'file'), 'first')
    git('add', '.')
    git('commit', '-qm', 'first')
    git('tag', '-am', 'a tag', 'v1')
    writeFileSync(join(work, 'file'), 'second')
    writeFileSync(join(work, 'sub/file'), 'below')
    symlinkSync('/etc', join(work, 'out'))
    symlinkSync('sub', join(work, 'inner'))
    git('add', '.')
    git('commit', '-qm', 'second')
    git('clone', '-q', '--bare', work, join(folder, 'served/a.git'))
    server = serveRepositories(
      join(folder, 'served'),
      (header) => requiredHeader === undefined || header === requiredHeader,
    )
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    port = (server.address() as AddressInfo).port
  })
  beforeEach(() => {
    requiredHeader = undefined
    fetched ??= 0
  })
  after(async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
    rmSync(folder, { recursive: true })
  })

  it('are fetched at a branch, a tag or a commit, as a whole or only one directory', async () => {
    const [head, first] = [git('rev-parse', 'HEAD'), git('rev-parse', 'v1^{}')]
    const whole = await get(at(''))
    assert.deepEqual(
      [whole.commit, readFileSync(join(whole.contextPath, 'file'), 'utf8'), existsSync(join(whole.folder, '.git'))],
      [head, 'second', false],
    )
    assert.equal((await get(at('#v1'))).commit, first)
    assert.equal((await get(at('?tag=v1'))).commit, first)
    assert.equal((await get(at(`#${first}`))).commit, first)
    assert.equal((await get(at(`?branch=main&commit=${head.slice(0, 8)}`))).commit, head)
    assert.equal(readFileSync(join((await get(at('#main:sub'))).contextPath, 'file'), 'utf8'), 'below')
    assert.ok(existsSync(join((await get(at('?keep-git-dir=true'))).folder, '.git')))
    assert.ok(existsSync(join((await get(at(''), undefined, true)).folder, '.git')))
    await assert.rejects(get(at(`?tag=v1&commit=${head}`)), {
      kind: 'invalid',
      message: new RegExp(`expected ${head}`),
    })
    await assert.rejects(get(at('#none')), /does not contain ref none/)
  })

  it('cannot lead out of their directory through links', async () => {
    assert.equal(readFileSync(join((await get(at('#main:inner'))).contextPath, 'file'), 'utf8'), 'below')
    await assert.rejects(get(at('#main:out')), { kind: 'invalid', message: /the repository has no directory "out"/ })
    await assert.rejects(get(at('#main:file')), { kind: 'invalid', message: /no directory "file"/ })
  })

  it('are fetched with the client’s secrets if they are private, first with those for the host', async () => {
    const secrets = (given: Record<string, string>) => ({
      secret: (name: string) => Promise.resolve(given[name] === undefined ? undefined : Buffer.from(given[name])),
    })
    requiredHeader = `basic ${Buffer.from('x-access-token:sesame').toString('base64')}`
    await assert.rejects(get(at('')), { kind: 'invalid' })
    await assert.rejects(get(at(''), secrets({ GIT_AUTH_TOKEN: 'other' })), { kind: 'invalid' })
    await get(at(''), secrets({ GIT_AUTH_TOKEN: 'sesame\n' }))
    await get(at(''), secrets({ GIT_AUTH_TOKEN: 'other', [`GIT_AUTH_TOKEN.127.0.0.1:${port}`]: 'sesame' }))
    await get(at(''), secrets({ GIT_AUTH_HEADER: requiredHeader }))
    await assert.rejects(get(at(''), secrets({ GIT_AUTH_HEADER: `${requiredHeader}\nX-Other: 1` })), {
      kind: 'invalid',
      message: /more than one line/,
    })
  })

  it('come with their nested submodules, each of which the limits of a deployer can refuse', async () => {
    let commit = git('rev-parse', 'HEAD')
    for (const [name, inner] of Object.entries({ b: 'a', c: 'b' })) {
      const outer = join(folder, name)
      git('init', '-q', '-b', 'main', outer)
      writeFileSync(join(outer, '.gitmodules'), `[submodule "m"]\npath = in ${inner}\nurl = ../${inner}.git\n`)
      git('-C', outer, 'update-index', '--add', '--cacheinfo', `160000,${commit},in ${inner}`, '.gitmodules')
      git('-C', outer, 'commit', '-qm', name)
      git('clone', '-q', '--bare', outer, join(folder, `served/${name}.git`))
      commit = git('-C', outer, 'rev-parse', 'HEAD')
    }
    const remote = `http://127.0.0.1:${port}/c.git`
    assert.equal(readFileSync(join((await get(remote)).folder, 'in b/in a/file'), 'utf8'), 'second')
    const checkDownload = (address: string): void => assert.notEqual(address, at(''), 'not granted')
    const access = { proxies, limits: { checkDownload } }
    await assert.rejects(
      fetchGit({ remote, ref: '', folder: '' }, false, join(folder, 'limited'), access, signal),
      /not granted/,
    )
    assert.ok(!existsSync(join(folder, 'limited/repository/in b/in a/file')))
  })

  it('are fetched over SSH with the client’s agent', async () => {
    // This program replaces ssh. It greets the agent, and then runs the remote command on this host.
    const programs = join(folder, 'programs')
    mkdirSync(programs)
    writeFileSync(
      join(programs, 'ssh'),
      `#!/bin/sh\n${process.execPath} -e 'require("net").connect(process.env.SSH_AUTH_SOCK).end("hello")' || exit 1\nfor last; do :; done\nexec sh -c "$last"\n`,
    )
    chmodSync(join(programs, 'ssh'), 0o755)
    const greetings: string[] = []
    const session = {
      hasAgent: (id: string) => Promise.resolve(id === 'default'),
      forwardAgent: (_: string, socket: Socket) =>
        void socket.on('data', (data: Buffer) => greetings.push(data.toString())).once('end', () => socket.end()),
    }
    const { PATH = '' } = process.env
    try {
      process.env['PATH'] = `${programs}:${PATH}`
      assert.equal(
        readFileSync(
          join(
            (await get(`ssh://git@example.test${join(folder, 'served/a.git')}#main:sub`, session)).contextPath,
            'file',
          ),
          'utf8',
        ),
        'below',
      )
    } finally {
      process.env['PATH'] = PATH
    }
    assert.equal(greetings[0], 'hello')
  })
})
