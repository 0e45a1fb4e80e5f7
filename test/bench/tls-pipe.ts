import { once } from 'node:events'
import type { Readable } from 'node:stream'
import type { LabHost } from '../lab/lab-host.js'
import { testCluster } from '../unit/wire/test-cluster.js'
import { cpuMs } from './measured-engine.js'

const pipePort = 8730

/** One end of the pipe. The end with a key accepts TLS and connects without it, the other end does the reverse. */
const endScript = `const [net, tls] = [require('node:net'), require('node:tls')]
const { listen, connect, identity } = JSON.parse(process.argv[1])
const options = { allowHalfOpen: true, rejectUnauthorized: false, ...identity }
const forward = (near) => {
  const far = (identity ? net : tls).connect({ ...options, ...connect })
  for (const [from, to] of [[near, far], [far, near]]) from.setNoDelay().on('error', () => to.destroy()).pipe(to)
}
;(identity ? tls : net).createServer(options, forward).listen(listen, () => console.log('listening'))`

interface TlsPipe extends AsyncDisposable {
  /** Where programs on the source connect. */
  address: string
  /** The CPU time of both ends since they listen. */
  usedMs(): number
}

/** Forwards connections from `source` to a port of `target` through Node.js's TLS, as stunnel would. */
export async function startTlsPipe(source: LabHost, target: LabHost, port: number): Promise<TlsPipe> {
  const { keyPem: key, certPem: cert } = await (await testCluster()).issue('pipe', 'worker')
  const entrance = { host: '127.0.0.1', port: pipePort }
  const exit = { host: target.ipv4, port: pipePort }
  const startEnd = (host: LabHost, settings: object): ReturnType<LabHost['spawn']> =>
    host.spawn(process.execPath, ['-e', endScript, JSON.stringify(settings)], { stdio: ['ignore', 'pipe', 'inherit'] })
  const ends = [
    startEnd(source, { listen: entrance, connect: exit }),
    startEnd(target, { listen: exit, connect: { ...exit, port }, identity: { key, cert } }),
  ]
  const exits = ends.map((end) => once(end, 'exit'))
  await Promise.all(ends.map((end) => once(end.stdout as Readable, 'readable')))
  const pids = ends.map(({ pid }) => pid ?? -1)
  const startMs = cpuMs(pids)
  return {
    address: `${entrance.host}:${entrance.port}`,
    usedMs: () => cpuMs(pids) - startMs,
    async [Symbol.asyncDispose](): Promise<void> {
      for (const end of ends) end.kill()
      await Promise.all(exits)
    },
  }
}
