import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { deploymentAnswers, FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe("a daemon that has only Docker's routes", () => {
  const answers = {
    ...deploymentAnswers,
    'POST /skep/v1/apply': undefined,
    'GET /services/web': { ID: 's', Spec: { Name: 'web' } },
    'GET /nodes/n1': { ID: 'n1', Spec: {} },
    'POST /nodes/n1/update': null,
    'GET /unknown': new Error('page not found'),
  }
  const stdin = 'services: {web: {image: x}}'

  for (const line of [
    'status',
    'doctor',
    'stack deploy --resolve-image never -c - shop',
    'stack history shop',
    'stack rollback shop',
    'service update --plan web',
  ])
    it(`is named by "${line}", which changes nothing`, async () => {
      await using daemon = await FakeDaemon.start(answers)
      const { code, stderr } = await runLine(line, { host: daemon.host, stdin })
      assert.equal(code, 1)
      assert.match(stderr, /this daemon is Docker's engine or another release of skep: it lacks \w+ \/skep\/v1\/\w+/)
      assert.deepEqual(
        daemon.calls.filter(({ method, path }) => method !== 'GET' && !path.startsWith('/skep/')),
        [],
      )
    })

  for (const line of ['node update --availability drain n1', 'stack ls', 'stack rm shop', 'service ls'])
    it(`runs "${line}"`, async () => {
      await using daemon = await FakeDaemon.start(answers)
      const { code, stderr } = await runLine(line, { host: daemon.host })
      assert.equal(code, 0, stderr)
      assert.doesNotMatch(stderr, /this daemon is/)
    })

  it('is named when it is to lead to another node', async () => {
    await using daemon = await FakeDaemon.start(answers)
    await assert.rejects(new Client({ host: daemon.host }).onNode('h2').json('GET', '/info'), {
      kind: 'unavailable',
      message: /Docker's engine or another release of skep: it lacks POST \/skep\/v1\/nodes\/h2\/connect/,
    })
  })

  it("keeps its own error for a route that is not skep's", async () => {
    await using daemon = await FakeDaemon.start(answers)
    await assert.rejects(new Client({ host: daemon.host }).json('GET', '/unknown'), {
      kind: 'notFound',
      message: 'page not found',
    })
  })
})
