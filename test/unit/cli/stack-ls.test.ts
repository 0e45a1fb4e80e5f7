import { strict as assert } from 'node:assert'
import { connect } from '#library/connect.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { follow } from '#test/support/cluster/followed-source.js'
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
    const shorten = (table: string): string[] =>
      table
        .replace(/ {2,}(\w+ )+ago/g, ' AGE')
        .replace(/ +/g, ' ')
        .split('\n')
    assert.deepEqual(shorten(await list()), [
      'NAME SERVICES STATUS UPDATED',
      'blog 1 healthy AGE',
      'plain 1 running AGE',
      'shop 1 1 of 1 with problems AGE',
      'wiki 1 healthy AGE',
      '',
    ])
    assert.equal(await list('--format {{.Name}}:{{.Services}}'), 'blog:1\nplain:1\nshop:1\nwiki:1\n')
    const { code, stdout, stderr } = await runLine('stack ls', { host: daemon.host })
    assert.deepEqual(
      [code, stdout.replace(/ +/g, ' '), stderr],
      [0, 'NAME SERVICES\nblog 1\nplain 1\nshop 1\nwiki 1\n', 'Stack shop: 1 of 1 with problems. See "skep doctor".\n'],
    )
  })

  it("shows source, commit, expiry and hold on a terminal and in templates, and leaves Docker's columns to scripts", async () => {
    await using daemon = await startManagerDaemon(1)
    const { host, manager } = daemon
    const file = 'services: {web: {image: "web:1"}}'
    const deployed = await runLine('stack deploy -c - --lifetime 7d,volumes pr-1', { host, stdin: file })
    assert.match(deployed.stderr, /stack pr-1 expires 7d after its last deployment, with its volumes/)
    assert.match(
      (await runLine('stack deploy -c - --lifetime 7 pr-1', { host, stdin: file })).stderr,
      /invalid --lifetime "7"/,
    )
    const Services = [{ Name: 'shop_web', TaskTemplate: { ContainerSpec: { Image: 'web:1' } } }]
    await connect({ host }).stacks.deploy({ Name: 'shop', Services }, { commit: 'f'.repeat(40) })
    await follow(manager.store, 'wiki')
    assert.match((await runLine('stack hold shop', { host })).stderr, /needs a reason/)
    assert.equal((await runLine('stack hold --reason sale shop', { host })).stdout, 'shop\n')
    const [header] = (await runLine('stack ls', { host, terminal: true })).stdout.replace(/ +/g, ' ').split('\n')
    assert.equal(header, 'NAME SERVICES STATUS UPDATED SOURCE COMMIT EXPIRES HOLD')
    const list = async (): Promise<string> =>
      (await runLine('stack ls --format {{.Name}},{{.Source}},{{.Commit}},{{.Hold}},{{.Expires}}', { host })).stdout
    assert.match(
      await list(),
      /^pr-1,,,,.*with volumes\nshop,,fffffff,sale,\nwiki,https:\/\/example.com\/a.git#main:app,,,\n$/,
    )
    const { stdout, stderr } = await runLine('stack ls', { host })
    assert.equal(stdout.replace(/ +/g, ' '), 'NAME SERVICES\npr-1 1\nshop 1\nwiki 0\n')
    assert.match(stderr, /^Stack shop is held: sale$/m)
    await runLine('stack resume shop', { host })
    assert.match(await list(), /^shop,,fffffff,,$/m)
  })
})
