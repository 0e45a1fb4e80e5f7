import { strict as assert } from 'node:assert'
import { connect } from '#library/connect.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('skep stack ls', () => {
  it("adds a status to Docker's columns, which follows the problems of volumes too", async () => {
    await using daemon = await startManagerDaemon(1)
    const deploy = (Name: string, more: object): Promise<unknown> =>
      connect({ host: daemon.host }).stacks.deploy({
        Name,
        Services: [{ Name: `${Name}_web`, TaskTemplate: { ContainerSpec: { Image: 'web:1', ...more } } }],
      })
    await deploy('blog', { Healthcheck: { Test: ['CMD', 'true'] } })
    await deploy('plain', { Healthcheck: { Test: ['NONE'] } })
    await deploy('shop', { Mounts: [{ Type: 'volume', Source: 'shop_data', Target: '/data' }] })
    await daemon.manager.pass(20_000, 2_000)
    const subject = { kind: 'volume', id: 'shop_data', name: 'shop_data' } as const
    const rest = { code: 'later', message: '', remedy: '', sinceMs: 0, nodeId: '', causeId: '' }
    await daemon.manager.store.update((tx) => tx.create('problem', { ...rest, id: 'a', subject, level: 'problem' }))
    const list = async (flags = ''): Promise<string> =>
      (await runLine(`stack ls ${flags}`, { host: daemon.host })).stdout
    assert.deepEqual((await list()).replace(/ +/g, ' ').split('\n'), [
      'NAME SERVICES STATUS',
      'blog 1 healthy',
      'plain 1 running',
      'shop 1 1 of 1 with problems',
      '',
    ])
    assert.equal(await list('--format {{.Name}}:{{.Services}}'), 'blog:1\nplain:1\nshop:1\n')
  })
})
