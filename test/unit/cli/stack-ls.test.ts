import { strict as assert } from 'node:assert'
import { connect } from '#library/connect.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('skep stack ls', () => {
  it("adds a status to Docker's columns on a terminal, which follows the problems of volumes too", async () => {
    await using daemon = await startManagerDaemon(1)
    const deploy = (Name: string, more: object): Promise<unknown> =>
      connect({ host: daemon.host }).stacks.deploy({
        Name,
        Services: [{ Name: `${Name}_web`, TaskTemplate: { ContainerSpec: { Image: 'web:1', ...more } } }],
      })
    await deploy('blog', { Healthcheck: { Test: ['CMD', 'true'] } })
    await deploy('plain', { Healthcheck: { Test: ['NONE'] } })
    await deploy('shop', { Mounts: [{ Type: 'volume', Source: 'shop_data', Target: '/data' }] })
    await deploy('wiki', {})
    await daemon.manager.pass(20_000, 2_000)
    await daemon.manager.store.update((tx) => {
      const container = { containerId: 'c', pid: 1, exitCode: 0, hasImageCheck: true }
      for (const task of tx.list('task').filter(({ serviceAnnotations }) => serviceAnnotations.name === 'wiki_web'))
        tx.update('task', { ...task, status: { ...task.status, container } })
    })
    const subject = { kind: 'volume', id: 'shop_data', name: 'shop_data' } as const
    const rest = { code: 'later', message: '', remedy: '', sinceMs: 0, nodeId: '', causeId: '' }
    await daemon.manager.store.update((tx) => tx.create('problem', { ...rest, id: 'a', subject, level: 'problem' }))
    const list = async (flags = ''): Promise<string> =>
      (await runLine(`stack ls ${flags}`, { host: daemon.host, terminal: true })).stdout
    assert.deepEqual((await list()).replace(/ +/g, ' ').split('\n'), [
      'NAME SERVICES STATUS',
      'blog 1 healthy',
      'plain 1 running',
      'shop 1 1 of 1 with problems',
      'wiki 1 healthy',
      '',
    ])
    assert.equal(await list('--format {{.Name}}:{{.Services}}'), 'blog:1\nplain:1\nshop:1\nwiki:1\n')
    const { code, stdout, stderr } = await runLine('stack ls', { host: daemon.host })
    assert.deepEqual(
      [code, stdout.replace(/ +/g, ' '), stderr],
      [0, 'NAME SERVICES\nblog 1\nplain 1\nshop 1\nwiki 1\n', 'Stack shop: 1 of 1 with problems. See "skep doctor".\n'],
    )
  })
})
