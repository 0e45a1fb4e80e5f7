import { strict as assert } from 'node:assert'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { runLine } from './support/run-line.js'

describe('a quiet build with DOCKER_BUILDKIT=0', () => {
  /** Builds with a daemon that sends one line of output, and then `last`. */
  async function build(last: object) {
    let query = new URLSearchParams()
    const server = createServer((request, response) => {
      const url = new URL(request.url ?? '/', 'http://localhost')
      if (url.pathname.endsWith('/build')) query = url.searchParams
      request.resume().on('end', () => {
        response.writeHead(200, { 'Api-Version': '1.55' })
        response.end(`${JSON.stringify({ stream: 'output\n' })}\n${JSON.stringify(last)}\n`)
      })
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    try {
      const result = await runLine('build -q -', {
        host: `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`,
        stdin: 'FROM scratch\n',
        environment: { DOCKER_CONFIG: '/nowhere', DOCKER_BUILDKIT: '0' },
      })
      return { ...result, query }
    } finally {
      server.closeAllConnections()
      server.close()
    }
  }

  it('asks for the classic builder, and prints only the id', async () => {
    const { stdout, stderr, query } = await build({ aux: { ID: 'sha256:1' } })
    assert.deepEqual([stdout, stderr, query.get('version')], ['sha256:1\n', '', null])
  })

  it('shows the output if it fails', async () => {
    const { code, stdout, stderr } = await build({ error: 'failed', errorDetail: { code: 7 } })
    assert.deepEqual([code, stdout, stderr], [7, '', 'output\nfailed\n'])
  })
})
