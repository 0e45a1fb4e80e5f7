import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { askPort } from '#agent/network/ask-port.js'
import type { PortReply, WebRequest } from '#model/monitoring/site.js'
import { systemClock } from '#sys/system-clock.js'

async function askServer(
  answer: string | ((path: string) => string),
  request: Partial<WebRequest> = {},
  mayFollow?: () => boolean,
): Promise<PortReply> {
  const answerTo = (head: Buffer): string =>
    typeof answer === 'string' ? answer : answer(head.toString().split(' ')[1] ?? '')
  await using server = createServer((socket) =>
    socket.on('error', () => undefined).once('data', (head: Buffer) => socket.end(answerTo(head))),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return await askPort(
    { clock: systemClock },
    () => connect(port, '127.0.0.1'),
    { host: 'localhost', path: '/', ...request },
    mayFollow,
  )
}

describe('asking a port', () => {
  it('reads the status of an answer whose lines end without CR', async () => {
    assert.deepEqual(await askServer('HTTP/1.1 500 Broken\nServer: cgi\n\n'), { result: 'answered', status: 500 })
  })

  it('bears a program that speaks no HTTP', async () => {
    assert.deepEqual(await askServer('-ERR unknown command\r\n'), { result: 'accepted' })
  })

  it('tells an empty answer from that of another protocol', async () => {
    assert.deepEqual(await askServer(''), { result: 'accepted', flaw: 'empty' })
  })

  const redirect = (location: string, more = ''): string => `HTTP/1.1 302 Found\r\nLocation: ${location}\r\n${more}\r\n`
  const always = (): boolean => true

  it('follows as many redirects as a browser', async () => {
    const answer = (path: string): string => (path.length > 20 ? 'HTTP/1.1 500 Broken\r\n\r\n' : redirect(`${path}x`))
    assert.equal((await askServer(answer)).status, 500)
  })

  it('finds a redirect loop, also one whose address grows', async () => {
    const replies = await Promise.all([
      askServer(redirect('https://localhost/'), { isHttps: true }),
      askServer((path) => redirect(path === '/' ? '/login' : '/'), {}, always),
      askServer((path) => redirect(`/login?next=${path}`), {}, always),
    ])
    for (const reply of replies) assert.deepEqual(reply, { result: 'answered', status: 302, flaw: 'redirect-loop' })
  })

  it('sees no loop where a browser may get further', async () => {
    const replies = await Promise.all([
      askServer(redirect('/', 'Set-Cookie: a=b\r\n'), {}, always),
      askServer(redirect('https://localhost/'), {}, always),
      askServer(redirect('http://localhost:8080/'), {}, always),
      askServer(redirect('/'), { prefix: '/app' }),
      askServer(redirect('/of-another-service')),
    ])
    for (const reply of replies) assert.deepEqual(reply, { result: 'answered', status: 302 })
  })
})
