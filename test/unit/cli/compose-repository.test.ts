import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { readdirSync, rmSync } from 'node:fs'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { serveRepositories } from '#test/support/builds/git-server.js'
import { ProjectFolder } from '../compose/support.js'
import { runLine } from './support/run-line.js'

describe('a Compose file in a git repository', () => {
  const path = process.env['PATH'] ?? ''
  let folder: ProjectFolder
  let server: Server
  let address: string
  const git = (...words: string[]): string =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.test', ...words], {
      cwd: join(folder.path, 'work'),
      encoding: 'utf8',
      env: { PATH: path, HOME: folder.path },
    }).trim()
  before(async () => {
    folder = new ProjectFolder()
    folder.write({ 'work/compose.yaml': 'services: {web: {image: old}}' })
    git('init', '-q', '-b', 'a/main')
    git('add', '.')
    git('commit', '-qm', 'first')
    git('checkout', '-q', '-b', 'main')
    folder.write({
      'work/compose.yaml': 'services: {web: {image: new, env_file: web.env}}',
      'work/web.env': 'COLOR=red',
      'work/sub/docker-compose.yml': 'services: {db: {image: db}}',
    })
    git('add', '.')
    git('commit', '-qm', 'second')
    git('clone', '-q', '--bare', '.', join(folder.path, 'served/shop.git'))
    server = serveRepositories(join(folder.path, 'served')).listen(0, '127.0.0.1')
    await new Promise((resolve) => server.once('listening', resolve))
    address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/shop.git`
  })
  after(() => {
    server.closeAllConnections()
    server.close()
    folder.remove()
  })
  const config = (part: string, environment: NodeJS.ProcessEnv = { PATH: path }): ReturnType<typeof runLine> =>
    runLine(`compose -p shop -f ${address}${part} config --format json`, {
      environment: {
        ...environment,
        HOME: folder.path,
        DOCKER_CONFIG: '/nowhere',
        XDG_CACHE_HOME: join(folder.path, 'cache'),
      },
    })
  const servicesAt = async (part: string): Promise<Record<string, { image: string; environment?: unknown }>> => {
    const { stdout, stderr } = await config(part)
    assert.equal(stderr, '')
    return (JSON.parse(stdout) as { services: Record<string, { image: string }> }).services
  }

  it('is read at a branch, a commit or in a directory, with the files beside it', async () => {
    const { web } = await servicesAt('#main')
    assert.deepEqual([web?.image, web?.environment], ['new', { COLOR: 'red' }])
    assert.equal((await servicesAt('#a/main'))['web']?.image, 'old')
    assert.equal((await servicesAt(`#${git('rev-parse', 'HEAD~1')}`))['web']?.image, 'old')
    assert.equal((await servicesAt('#main:sub'))['db']?.image, 'db')
  })

  it('can be fetched by two commands at a time', async () => {
    rmSync(join(folder.path, 'cache'), { recursive: true, force: true })
    const both = await Promise.all([servicesAt(''), servicesAt('')])
    assert.deepEqual(both[0], both[1])
    assert.equal(readdirSync(join(folder.path, 'cache/skep/compose')).length, 1)
  })

  it('needs a branch and a directory that exist, and git', async () => {
    assert.match((await config('#gone')).stderr, /shop\.git does not contain ref gone/)
    assert.match((await config('#main:gone')).stderr, /the repository has no gone/)
    assert.match((await config('#--upload-pack=x')).stderr, /invalid git reference/)
    assert.match((await config('#main', { PATH: '/nowhere' })).stderr, /install the program git/)
  })
})
