import { strict as assert } from 'node:assert'
import { FakeDaemon, type Answers } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const labelsOnly = new Error('rpc error: code = InvalidArgument desc = only updates to Labels are allowed')
const swarm: Answers = {
  'GET /services': [],
  'GET /networks': [],
  'GET /secrets': [],
  'GET /configs': [{ ID: 'c1', Version: { Index: 4 }, Spec: { Name: 'shop_site' } }],
  'POST /configs/c1/update': labelsOnly,
  'POST /networks/create': { Id: 'net' },
  'POST /services/create': { ID: 's' },
}
const file = `
services: {web: {image: "x:1", configs: [site]}}
configs: {site: {content: two}}
`
const deploy = 'stack deploy --resolve-image never -c - shop'

describe('a config whose content changed', () => {
  it('gets a new version in a deployment, whose services refer to it', async () => {
    await using daemon = await FakeDaemon.start({ ...swarm, 'POST /skep/v1/configs/c1/content': { ID: 'c2' } })
    const { code, stdout, stderr } = await runLine(deploy, { host: daemon.host, stdin: file })
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^Updating config shop_site$/m)
    const bodyOf = (path: string): unknown => daemon.calls.find((call) => call.path === path)?.body
    assert.deepEqual((bodyOf('/skep/v1/configs/c1/content') as { ExceptServices: string[] }).ExceptServices, [
      'shop_web',
    ])
    const { TaskTemplate } = bodyOf('/services/create') as { TaskTemplate: { ContainerSpec: { Configs: object[] } } }
    assert.deepEqual(TaskTemplate.ContainerSpec.Configs, [
      { ConfigID: 'c2', ConfigName: 'shop_site', File: { Name: 'site', UID: '0', GID: '0', Mode: 0o444 } },
    ])
  })

  it('is named with the remedy if the daemon cannot change it', async () => {
    await using daemon = await FakeDaemon.start({
      ...swarm,
      'POST /skep/v1/configs/c1/content': new Error('page not found'),
    })
    const { code, stderr } = await runLine(deploy, { host: daemon.host, stdin: file })
    assert.equal(code, 1)
    assert.match(
      stderr,
      /cannot change the content of config shop_site: update the daemon, or give the config another name/,
    )
  })

  it('is changed by hand, and names the services that are updated', async () => {
    const using = (mode: object, id = 'c2') => ({
      Mode: mode,
      TaskTemplate: { ContainerSpec: { Configs: [{ ConfigID: id }] } },
    })
    await using daemon = await FakeDaemon.start({
      'GET /configs/site': { ID: 'c1', Version: { Index: 4 }, Spec: { Name: 'site', Labels: { a: 'b' } } },
      'POST /skep/v1/configs/c1/content': { ID: 'c2' },
      'GET /services': [
        { ID: 's1', Spec: { Name: 'web', ...using({ Replicated: {} }) } },
        { ID: 's2', Spec: { Name: 'other', ...using({ Replicated: {} }, 'c9') } },
        { ID: 's3', Spec: { Name: 'job', ...using({ ReplicatedJob: {} }) } },
      ],
    })
    const { code, stdout, stderr } = await runLine('config update -d site -', { host: daemon.host, stdin: 'two' })
    assert.deepEqual([code, stdout, stderr], [0, 'site\n', 'Updating service web (id: s1)\n'])
    assert.deepEqual(daemon.calls.find(({ method }) => method === 'POST')?.body, {
      Spec: { Name: 'site', Labels: { a: 'b' }, Data: Buffer.from('two').toString('base64') },
      ExceptServices: [],
    })
  })
})
