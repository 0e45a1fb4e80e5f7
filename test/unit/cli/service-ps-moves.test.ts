import { strict as assert } from 'node:assert'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('service ps of a service with a volume', () => {
  const move = {
    Volumes: ['pgdata'],
    Services: ['db'],
    Cause: 'user',
    Phase: 'copying',
    Error: '',
    SourceName: 'h2',
    TargetName: 'h3',
    TotalBytes: 2e9,
    CopiedBytes: 1e9,
  }

  async function run(moves: object) {
    const Mounts = [{ Type: 'volume', Source: 'pgdata', Target: '/data' }]
    await using daemon = await FakeDaemon.start({
      'GET /services/db': { ID: 's1', Spec: { Name: 'db', TaskTemplate: { ContainerSpec: { Mounts } } } },
      'GET /tasks': [],
      'GET /skep/v1/volume-moves': () => moves,
    })
    return await runLine('service ps db', { host: daemon.host })
  }

  it('names the move that is under way, and no other', async () => {
    const { stderr } = await run([{ ...move, Phase: 'failed' }, move, { ...move, Volumes: ['v'], Services: ['other'] }])
    assert.match(stderr, /^the move of pgdata from h2 to h3 is under way: copying 2GB to h3.*\n$/)
  })

  it('names a move that has failed, and none that is done', async () => {
    const { stderr } = await run([
      { ...move, Phase: 'failed', Error: 'no room' },
      { ...move, Volumes: ['wal'], Phase: 'done' },
    ])
    assert.equal(stderr, 'the move of pgdata from h2 to h3 has failed, and the data stays on h2: no room\n')
  })

  it('succeeds if the daemon knows no moves', async () => {
    const { code, stderr } = await run(new Error('page not found'))
    assert.deepEqual([code, stderr], [0, ''])
  })
})
