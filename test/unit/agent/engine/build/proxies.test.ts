import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fetchToFile } from '#engine/build/context/fetch-url.js'
import { gitEnvironment } from '#engine/build/context/git-access.js'
import { checkOut, gitAddress, resolveCommit, type GitAddress } from '#sys/git-source.js'
import { remoteContext } from '#engine/build/context/remote-context.js'
import { Proxies } from '#registry/proxies.js'

describe('downloads of builds', () => {
  const { signal } = new AbortController()
  const commit = 'a'.repeat(40)
  let folder: string
  let server: Server
  let requests: string[]
  let proxies: Proxies

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-proxied-'))
    requests = []
    server = createServer((request, response) => {
      requests.push(request.url ?? '')
      if (request.url?.endsWith('/gone')) response.statusCode = 404
      // In git's older HTTP protocol, the answer is a plain list of refs.
      response.end(/\/info\/refs/.test(request.url ?? '') ? `${commit}\trefs/heads/main\n` : 'content')
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    proxies = new Proxies({
      httpProxy: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      httpsProxy: '',
      noProxy: 'direct.test',
    })
  })
  afterEach(async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
    rmSync(folder, { recursive: true })
  })

  it('from URLs use the daemon’s proxies, except for hosts in NO_PROXY', async () => {
    const path = join(folder, 'file')
    await fetchToFile('http://files.test/a', path, { bytesMax: 100, proxies, signal })
    assert.equal(readFileSync(path, 'utf8'), 'content')
    assert.deepEqual(requests, ['http://files.test/a'])
    await assert.rejects(
      fetchToFile('http://direct.test/a', join(folder, 'other'), { bytesMax: 100, proxies, signal }),
      /cannot fetch/,
    )
    assert.equal(requests.length, 1)
  })

  it('are announced only when the server sends the file, and fail if it refuses', async () => {
    const messages: unknown[] = []
    const emit = (message: unknown): Promise<void> => Promise.resolve(void messages.push(message))
    const fetched = (remote: string) =>
      remoteContext(remote, 'other', join(folder, 'remote'), { proxies, keepGitDir: false }, emit, signal)
    await assert.rejects(fetched('http://files.test/gone'), {
      kind: 'notFound',
      message: 'cannot fetch http://files.test/gone: files.test answers 404 Not Found',
    })
    assert.deepEqual(messages, [])
    assert.equal((await fetched('http://files.test/a')).dockerfile, 'Dockerfile')
    assert.deepEqual(messages, [{ stream: 'Downloading build context from remote url: http://files.test/a\n' }])
  })

  it('from git repositories use them too', async () => {
    const address = gitAddress('http://git.test/a.git#main') as GitAddress
    await using environment = await gitEnvironment(address.remote, { proxies })
    assert.equal(await resolveCommit(address, environment.variables, signal), commit)
    assert.match(requests[0] ?? '', /^http:\/\/git\.test\/a\.git\/info\/refs/)
  })

  it('with git report whether git or the directory is missing', async () => {
    const address = gitAddress('http://git.test/a.git#main') as GitAddress
    const { PATH } = process.env
    try {
      process.env['PATH'] = folder
      await using environment = await gitEnvironment(address.remote, { proxies })
      const { variables } = environment
      await assert.rejects(resolveCommit(address, variables, signal), {
        kind: 'unsupported',
        message: /needs the program git/,
      })
      // This program deletes the directory in which it runs.
      writeFileSync(join(folder, 'git'), `#!/bin/sh\nexec /bin/rm -rf ${join(folder, 'checkout')}\n`, { mode: 0o755 })
      await assert.rejects(checkOut(address, commit, join(folder, 'checkout'), false, variables, signal), {
        kind: 'internal',
        message: /cannot run git remote: its directory .*checkout is gone/,
      })
    } finally {
      process.env['PATH'] = PATH
    }
  })
})
