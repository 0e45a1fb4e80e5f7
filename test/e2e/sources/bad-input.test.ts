import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { chownSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { TreeFetcher, treeLimits } from '#daemon/sources/fetch-tree.js'
import { runGit } from '#daemon/sources/git.js'
import { runInSandbox, sandboxUid } from '#daemon/sources/sandbox.js'
import type { ProblemsJson } from '#model/monitoring/problem-json.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { forgeToken, LabForge, quickService, type Files } from '../../support/sources/lab-forge.js'
import { followAdvice, type Terminal } from '../../support/advice.js'
import { skepProgram } from '../../lab/skep-in-process.js'

describe('a followed repository with bad input', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let forge: LabForge
  let good: string
  /** Everybody on the manager can read it. */
  let managersFile: string

  const withWeb = (more: object = {}, top: object = {}): Files => ({
    'compose.yaml': { services: { web: quickService(more) }, ...top },
  })
  const inspect = (): Promise<StackJson> => host.getJson('/skep/v1/stacks/app')
  const taskId = async (): Promise<string | undefined> => (await converged(host, 'app_web', 1))[0]?.ID
  const sync = (): Promise<string> => host.skep('stack', 'sync', '-q', 'app')
  const waitForProblem = (id: string, isOpen = true): Promise<unknown> =>
    eventually(
      `the problem ${id} is ${isOpen ? 'open' : 'resolved'}`,
      async () => {
        const { Problems } = await host.getJson<ProblemsJson>('/skep/v1/problems')
        return Problems.some(({ ID, EndedAt }) => ID === id && !EndedAt) === isOpen
      },
      { timeoutMs: 60_000 },
    )

  /** Also undoes the commit by a forced push. */
  async function assertRefused(reason: RegExp, push: () => Promise<unknown>): Promise<void> {
    const before = [(await inspect()).Revisions.length, await taskId()]
    await push()
    const { code, stderr } = await host.trySkep('stack', 'sync', '-q', 'app')
    await forge.git('app', ['reset', '-q', '--hard', good])
    assert.match(stderr, reason)
    assert.deepEqual([code, (await inspect()).Revisions.length, await taskId()], [1, ...before])
  }

  /** Pushes a commit that is refused, and returns the reason. */
  async function pushRefused(push: () => Promise<unknown>): Promise<string> {
    await push()
    const { code, stderr } = await host.trySkep('stack', 'sync', '-q', 'app')
    assert.equal(code, 1)
    return stderr
  }

  async function pushSubmodule(url: string, commit: string, files: Files = {}): Promise<string> {
    await forge.git('app', ['update-index', '--add', '--cacheinfo', `160000,${commit},lib`])
    return forge.push('app', { '.gitmodules': `[submodule "lib"]\npath = lib\nurl = ${url}\n`, ...files })
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    forge = await LabForge.start(host)
    managersFile = join(host.folder, 'settings.env')
    writeFileSync(managersFile, 'FOUND=yes\n')
    await host.skep('stack', 'grant', '*', '--image=busybox', '--build=app-*')
    good = await forge.push('app', withWeb())
    assert.equal((await forge.follow(host, 'app', 'app', '--branch=main')).code, 0)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(async () => {
    forge?.[Symbol.dispose]()
    await lab?.close()
  })

  it('reports a server that hangs, and delays no other stack meanwhile', async () => {
    await host.skep('stack', 'follow', '--detach', 'silent', forge.silentUrl)
    good = await forge.push('app', withWeb({ environment: ['STEP=1'] }))
    await sync()
    assert.equal((await inspect()).Source?.Commit, good)
    await waitForProblem('source-unreadable/silent')
    assert.match(await host.skep('stack', 'source', 'silent'), /the server has not answered for 30 s/)
    await host.skep('stack', 'rm', 'silent')
    await waitForProblem('source-unreadable/silent', false)
  })

  it('reads no file outside the checkout, by a path or a link', async () => {
    const outside = /Only the files of the repository can be read/
    const secret = (file: string): Files => withWeb({ secrets: ['key'] }, { secrets: { key: { file } } })
    const commits: Files[] = [
      withWeb({}, { include: [`../..${forge.at('app/compose.yaml')}`] }),
      withWeb({ env_file: managersFile }),
      { ...secret('link'), link: { link: managersFile } },
      secret('/usr/bin/env'),
      withWeb({ image: undefined, build: { context: '/usr/bin', dockerfile_inline: 'FROM scratch\nCOPY env /' } }),
    ]
    for (const files of commits) await assertRefused(outside, () => forge.push('app', files))
    await waitForProblem('commit-failed/app')
  })

  it('refuses what nobody could attend to, and names no value of a variable', async () => {
    const build = { context: '.', dockerfile_inline: 'FROM busybox\nARG KEY\nRUN echo "it is $$KEY"; exit 3' }
    await host.skep('stack', 'follow', '-q', 'app', '--env=KEY=not-for-the-log')
    const pointer = 'version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 1\n'
    const rows: [RegExp, Files][] = [
      [/variables are not set: ABSENT/, withWeb({ environment: ['A=${ABSENT}'] })],
      [/stack grant app --allow/, withWeb({ privileged: true })],
      [/it is \$\{KEY\}/, withWeb({ image: undefined, build: { ...build, args: ['KEY'] } })],
      [/no ssh agent/, withWeb({ image: undefined, build: { ...build, ssh: ['default'] } })],
      [/logo is in Git LFS/, { ...withWeb({}, { configs: { logo: { file: 'logo' } } }), logo: pointer }],
      [/key is encrypted/, { ...withWeb({}, { secrets: { key: { file: 'key' } } }), key: '\0GITCRYPT\0data' }],
      [/icon is in Git LFS/, { ...withWeb({ volumes: ['./html:/html'] }), 'html/icon': pointer }],
      [/^(?![^]*--path)[^]*mounts \.\.\/data, which is beside/, withWeb({ volumes: ['../data:/data'] })],
      [/Compose file is empty/, { 'compose.yaml': '' }],
    ]
    for (const [reason, files] of rows) await assertRefused(reason, () => forge.push('app', files))
  })

  it('deploys a refused commit once the commands in its refusal have run', async () => {
    const read = (name: string): Promise<string> => host.skep('exec', 'app_web.1', 'sh', '-c', `echo $${name}`)
    const follow = ['stack', 'follow', '-q', 'app']
    await host.skep(...follow, '--env-rm=KEY')
    const withoutFile = await pushRefused(() => forge.push('app', withWeb({ env_file: '.env' })))
    const inFolder: Terminal = (words) =>
      host.run('env', ['-C', host.folder, process.execPath, skepProgram, '-H', `unix://${host.socketPath}`, ...words])
    writeFileSync(join(host.folder, '.env'), 'FROM_FILE=1\n')
    await followAdvice(inFolder, withoutFile, 'load-checkout.ts: stack follow --env-file')
    assert.equal(await read('FROM_FILE'), '1')

    const unset = await pushRefused(() => forge.push('app', withWeb({ environment: ['A=${LATE}'] })))
    await followAdvice(host, unset, 'load-checkout.ts: stack follow --env', { fill: { NAME: 'LATE', VALUE: '2' } })
    assert.equal(await read('A'), '2')

    const other = await LabForge.start(lab.outside)
    try {
      const commit = await other.push('public', { 'settings.env': 'STEP=3\n' })
      const reads = withWeb({ env_file: 'lib/settings.env' })
      const refusal = await pushRefused(() => pushSubmodule(other.urlOf('public'), commit, reads))
      await followAdvice(host, refusal, 'submodule-access.ts: stack grant --allow')
      // The manager now connects to the other host, whose certificate it does not know.
      const { stderr } = await host.trySkep('stack', 'sync', '-q', 'app')
      assert.match(stderr, /certificate/)
      assert.doesNotMatch(stderr, /--allow Download/)
    } finally {
      other[Symbol.dispose]()
    }
    await forge.git('app', ['reset', '-q', '--hard', good])
    await sync()
  })

  it('follows a forced push, and reports a deleted branch', async () => {
    await forge.git('app', ['reset', '-q', '--hard', 'HEAD~'])
    good = await forge.push('app', withWeb({ environment: ['STEP=rewritten'] }))
    await sync()
    assert.equal(await host.skep('exec', 'app_web.1', 'sh', '-c', 'echo $STEP'), 'rewritten')
    await assertRefused(/has no branch "main"/, () => forge.git('app', ['branch', '-m', 'main', 'gone']))
    await forge.git('app', ['branch', '-m', 'gone', 'main'])
  })

  it("fetches a submodule from the repository's host, and from no other place", async () => {
    const commit = await forge.push('library', { 'settings.env': 'STEP=submodule\n' })
    const reads = withWeb({ env_file: 'lib/settings.env' })
    const local = `file://${forge.at('library')}`
    await assertRefused(/Submodule "lib" was left out. Invalid URL/, () => pushSubmodule(local, commit, reads))
    const optional = withWeb({ env_file: [{ path: 'lib/settings.env', required: false }] })
    await assertRefused(/--allow Download=/, () => pushSubmodule(forge.silentUrl, commit, optional))
    // The stack does not read it yet.
    good = await pushSubmodule('../library', commit)
    await sync()
    const build = { context: '.', dockerfile_inline: 'FROM busybox' }
    const remedy = new RegExp(`"skep stack follow app --submodule ${forge.urlOf('library')}"`)
    await assertRefused(remedy, () => forge.push('app', withWeb({ image: undefined, build })))
    assert.ok(!forge.gotToken.has('library'))
    good = await forge.push('app', reads)
    await followAdvice(host, await pushRefused(async () => undefined), 'submodule-access.ts: stack follow --submodule')
    assert.equal(await host.skep('exec', 'app_web.1', 'sh', '-c', 'echo $STEP'), 'submodule')
  })

  it('refuses a commit of many gigabytes, or of millions of files, before it writes them', async () => {
    const repeat = async (entry: string): Promise<string> => {
      const lines = Array.from({ length: 100 }, (_, at) => `${entry}\t${at}\n`)
      return `040000 tree ${await forge.git('app', ['mktree'], lines.join(''))}`
    }
    for (const [bytes, depth] of [[1024 ** 2, 2] as const, [1, 4] as const]) {
      let entry = `100644 blob ${await forge.git('app', ['hash-object', '-w', '--stdin'], 'x'.repeat(bytes))}`
      for (let level = 0; level < depth; level++) entry = await repeat(entry)
      const commit = await forge.git('app', ['commit-tree', '-m', 'Large', entry.slice('040000 tree '.length)])
      await assertRefused(/more than 1024 MiB or 100000 files/, () => forge.git('app', ['update-ref', 'HEAD', commit]))
    }
  })

  it('keeps a branch name and a commit message as text', async () => {
    const branch = '$(id);`id`\'"<b>'
    await forge.git('app', ['checkout', '-q', '-b', branch])
    await forge.push('app', {}, '\u001b[2J$(id) <img src=x>')
    await host.skep('stack', 'follow', '-q', 'app', `--branch=${branch}`)
    const shown = await host.skep('stack', 'source', 'app')
    assert.ok(shown.includes(branch) && shown.includes('\\x1b[2J$(id) <img src=x>'), shown)
    await assert.rejects(host.skep('stack', 'follow', 'app', '--branch=--upload-pack=id'), /invalid branch/)
  })

  it('refuses a token in the URL, and sends a stored one to no other URL', async () => {
    const withToken = forge.urlOf('app').replace('//', `//${forgeToken}@`)
    const { status, body } = await host.api('POST', '/skep/v1/stacks/app/source', { URL: withToken })
    assert.deepEqual([status, body.includes(forgeToken)], [400, false])
    const moved = ['stack', 'follow', 'app', forge.urlOf('library'), '--cacert', forge.at('cert.pem')]
    await assert.rejects(host.skep(...moved), /The server refuses access/)
    assert.ok(!readFileSync(host.logPath, 'utf8').includes(forgeToken))
  })

  it('goes on after a crash during a build, and deploys that commit once', async () => {
    await forge.git('app', ['checkout', '-q', 'main'])
    const build = { context: 'lib', dockerfile_inline: 'FROM busybox\nRUN sleep 3' }
    const commit = await forge.push('app', withWeb({ image: undefined, build }))
    await forge.follow(host, 'app', 'app', '--branch=main', '--submodule=../library', '--detach')
    await eventually('the build has begun', () => readdirSync(join(host.execRoot, 'checkouts')).length > 1)
    await host.kill9()
    await host.startDaemon()
    await eventually('the commit runs', async () => (await inspect()).Source?.State === 'up to date', {
      timeoutMs: 60_000,
    })
    assert.equal((await inspect()).Revisions.filter(({ Commit }) => Commit === commit).length, 1)
    await eventually('no checkout is left', () => readdirSync(join(host.dataRoot, 'checkouts')).length === 0)
  })

  describe('on the leader', () => {
    const { signal } = new AbortController()
    let mountPoint: string
    before(() => mkdirSync((mountPoint = join(host.folder, 'sandbox'))))

    it("has no root, and none of the manager's files", async () => {
      const command = ['sh', '-c', 'id -u; id -G; echo /* /dev/*; cat /home/given; echo "$FILE0"']
      const limits = { hasNetwork: false, fileBytesMax: 0, outputBytesMax: 1000 }
      const end = await runInSandbox(
        { mountPoint, command, mounts: {}, files: { '/home/given': 'a' }, ...limits },
        signal,
      )
      const lines = end.stdout.replace(/ \/lib64/, '').split('\n')
      const paths = '/bin /dev /home /lib /sbin /system /usr /dev/null /dev/urandom'
      assert.deepEqual(lines, [`${sandboxUid}`, `${sandboxUid}`, paths, 'a', ''])
    })

    it("goes through the daemon's proxy, but not to this host", async () => {
      const direct = await forge.serveOnLoopback('app')
      const { port } = new URL(direct.url)
      const tunnels: string[] = []
      const proxy = createServer().on('connect', ({ url, headers }, client: Socket) => {
        if (!headers['proxy-authorization']) {
          client
            .on('error', () => undefined)
            .end('HTTP/1.1 407 Log in\r\nProxy-Authenticate: Basic realm="lab"\r\nConnection: close\r\n\r\n')
          return
        }
        tunnels.push(`${url} ${headers['proxy-authorization']}`)
        client.write('HTTP/1.1 200 OK\r\n\r\n')
        pipeline(client, connect(Number(port), '127.0.0.1'), client, () => undefined)
      })
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      using _closing = { [Symbol.dispose]: () => void proxy.close() }
      const httpsProxy = `ann:secret@127.0.0.1:${(proxy.address() as AddressInfo).port}`
      const deps = { mountPoint, proxies: { httpProxy: '', httpsProxy, noProxy: '' } }
      for (const url of [direct.url, `https://forge.test:${port}/app`]) {
        const end = await runGit(deps, { ...direct, url }, { args: ['ls-remote', url], url }, signal)
        assert.match(end.stdout, /refs\/heads\/main/, end.stderr)
      }
      assert.deepEqual(new Set(tunnels), new Set([`forge.test:${port} Basic ${btoa('ann:secret')}`]))
    })

    /** Fetches into a new directory, with the token for the repository `parts` too. */
    async function prepareFetch(name: string, limits = treeLimits): Promise<{ folder: string; fetcher: TreeFetcher }> {
      const folder = mkdtempSync(join(host.folder, name))
      mkdirSync(join(folder, 'tree'))
      for (const path of [folder, join(folder, 'tree')]) chownSync(path, sandboxUid, sandboxUid)
      const own = await forge.serveOnLoopback(name)
      const repository = { ...own, submodules: [new URL('parts.git', own.url).href] }
      const settings = { repository, branch: '', directory: '', files: [], variables: {} }
      const deps = { mountPoint, proxies: { httpProxy: '', httpsProxy: '', noProxy: '' } }
      const polledCommit = await forge.git(name, ['rev-parse', 'HEAD'])
      const request = { stack: name, settings, polledCommit, mayDownload: () => false }
      return { folder, fetcher: new TreeFetcher(deps, request, folder, signal, limits) }
    }

    async function pin(repository: string, commit: string, url?: string): Promise<void> {
      await forge.push(repository, url === undefined ? {} : { '.gitmodules': `[submodule "a"]\npath=lib\nurl=${url}` })
      await forge.git(repository, ['update-index', '--add', '--cacheinfo', `160000,${commit},lib`])
      await forge.push(repository, {})
    }

    it('fetches a submodule behind its branch by protocol 0, and passes over one without a URL', async () => {
      const pinned = await forge.push('parts', { version: '1' })
      await forge.push('parts', { version: '2' })
      await pin('pinning', pinned)
      assert.equal((await (await prepareFetch('pinning')).fetcher.fetch()).gaps, '')
      await pin('pinning', pinned, '../parts')
      forge.isOld = true
      using _restored = { [Symbol.dispose]: () => void (forge.isOld = false) }
      const { folder, fetcher } = await prepareFetch('pinning')
      await fetcher.fetch()
      assert.equal(readFileSync(join(folder, 'tree/lib/version'), 'utf8'), '1')
      await pin('pinning', '1'.repeat(40))
      await assert.rejects((await prepareFetch('pinning')).fetcher.fetch(), /parts has no commit 1+\. Push it there/)
    })

    it('sends the token to no repository that a URL reaches through a named one', async () => {
      const commit = await forge.push('payroll', { salaries: 'private' })
      for (const url of ['../parts/../payroll', './%2e%2e/payroll']) {
        forge.gotToken.clear()
        await pin('sneaking', commit, url)
        assert.match((await (await prepareFetch('sneaking')).fetcher.fetch()).gaps, /token was not given for/)
        assert.deepEqual([...forge.gotToken], ['sneaking'])
      }
    })

    it('fetches a repository with SHA-256 ids, and counts its files once', async () => {
      await forge.git('.', ['init', '-q', '-b', 'main', '--object-format=sha256', 'modern'])
      const commit = await forge.push('modern', { 'a/b/c': randomBytes(60_000).toString('base64') })
      const { fetcher } = await prepareFetch('modern', { ...treeLimits, bytes: 100_000, files: 2 })
      assert.equal((await fetcher.fetch()).commit, commit)
    })

    it('ends a download at the limit', async () => {
      await forge.push('large', { blob: randomBytes(300_000).toString('base64') })
      const { folder, fetcher } = await prepareFetch('large', { ...treeLimits, bytes: 100_000 })
      await assert.rejects(fetcher.fetch(), /the commit takes more than/)
      assert.deepEqual(
        readdirSync(join(folder, 'git-20/objects/pack')).filter((name) => name.endsWith('.pack')),
        [],
      )
    })
  })
})
