import { strict as assert } from 'node:assert'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('a config whose content changed', () => {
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
    })
  })
})
