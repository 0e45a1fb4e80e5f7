import { strict as assert } from 'node:assert'
import { ProjectFolder } from '../compose/support.js'
import { FakeDaemon, type Answers } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const service = { ID: 's', Spec: { Name: 'web' } }
const answers: Answers = {
  'GET /info': { Swarm: { NodeID: 'n' } },
  'GET /containers/json': [{ Id: 'c' }],
  'GET /containers/c/json': { Id: 'c' },
  'GET /containers/c/stats': { id: 'c' },
  'GET /images/json': [{ Id: 'i', RepoTags: ['a:1'] }],
  'GET /networks': [{ Id: 'n', Name: 'n' }],
  'GET /volumes': { Volumes: [{ Name: 'v' }] },
  'GET /plugins': [{ Id: 'p', Name: 'p', Config: { Description: '' } }],
  'GET /services': [service],
  'GET /services/web': service,
  'GET /tasks': [{ ID: 't', ServiceID: 's' }],
  'GET /nodes': [{ ID: 'n' }],
  'GET /secrets': [{ ID: 's', Spec: { Name: 's' } }],
  'GET /configs': [{ ID: 'c', Spec: { Name: 'c' } }],
  'POST /containers/c/exec': { Id: 'e' },
  'POST /volumes/prune': { SpaceReclaimed: 0 },
}

describe('the defaults in config.json', () => {
  async function run(line: string, config: object | string) {
    const text = typeof config === 'string' ? config : JSON.stringify(config)
    const folder = new ProjectFolder().write({ 'config.json': text })
    using _folder = { [Symbol.dispose]: () => folder.remove() }
    await using daemon = await FakeDaemon.start(answers)
    const result = await runLine(line, { host: daemon.host, environment: { DOCKER_CONFIG: folder.path } })
    return { ...result, calls: daemon.calls }
  }

  const formats = [
    ['psFormat', 'ps'],
    ['imagesFormat', 'images'],
    ['networksFormat', 'network ls'],
    ['volumesFormat', 'volume ls'],
    ['pluginsFormat', 'plugin ls'],
    ['statsFormat', 'stats --no-stream c'],
    ['servicesFormat', 'service ls'],
    ['servicesFormat', 'stack services st'],
    ['serviceInspectFormat', 'service inspect web'],
    ['tasksFormat', 'stack ps --no-resolve st'],
    ['nodesFormat', 'node ls'],
    ['secretFormat', 'secret ls'],
    ['configFormat', 'config ls'],
  ] as const
  for (const [key, line] of formats)
    it(`give ${line} the ${key}, unless a flag names another`, async () => {
      const { stdout, stderr } = await run(line, { [key]: 'configured' })
      assert.equal(stdout, 'configured\n', stderr)
      assert.equal((await run(`${line} --format given`, { [key]: 'configured' })).stdout, 'given\n')
    })

  it('leave --quiet alone, and ask for the sizes that a format shows', async () => {
    assert.equal((await run('ps -q', { psFormat: 'configured' })).stdout, 'c\n')
    assert.ok((await run('ps', { psFormat: '{{.Size}}' })).calls[0]?.query['size'])
  })

  it('name the keys that detach', async () => {
    const keysOf = async (line: string): Promise<unknown> => {
      const { calls } = await run(line, { detachKeys: 'ctrl-x' })
      return (calls.find(({ path }) => path.endsWith('/exec'))?.body as { DetachKeys?: string } | undefined)?.DetachKeys
    }
    assert.equal(await keysOf('exec -d c true'), 'ctrl-x')
    assert.equal(await keysOf('exec -d --detach-keys ctrl-y c true'), 'ctrl-y')
  })

  it('keep what their filters protect from a prune, unless a flag says the opposite', async () => {
    const filtersOf = async (line: string) =>
      (await run(line, { pruneFilters: ['label!=keep'] })).calls[0]?.query['filters']
    assert.match((await filtersOf('volume prune -f')) ?? '', /^\{"label!":.*keep/)
    assert.match((await filtersOf('builder prune -f')) ?? '', /^\{"label!":.*keep/)
    assert.doesNotMatch((await filtersOf('volume prune -f --filter label=keep')) ?? '!', /!/)
  })

  it('are left out with a warning if the file is damaged', async () => {
    const { code, stdout, stderr } = await run('ps', '{')
    assert.equal(code, 0)
    assert.match(stdout, /^CONTAINER ID/)
    assert.match(stderr, /^WARNING: .*config\.json is not JSON/)
  })
})
