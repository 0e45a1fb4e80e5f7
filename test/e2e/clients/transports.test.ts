import { strict as assert } from 'node:assert'
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { connect, Socket } from 'node:net'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { environment, type LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { Lab } from '../../lab/lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { Relay } from '../../support/networks/relay.js'
import { writeSshStandIn } from '../../support/hosts/ssh-stand-in.js'
import { converged, printLogs } from '../../lab/swarm.js'

/** A way to a daemon, through a relay that can cut it. */
interface Transport {
  host: LabHost
  relay: Relay
  /** The client's flags. */
  flags: string[]
  env?: NodeJS.ProcessEnv
}

/** A client that runs. Its input stays open until `finish`. */
class Command {
  stdout = ''
  stderr = ''
  readonly exitCode: Promise<number | null>

  constructor(readonly child: ChildProcessWithoutNullStreams) {
    // Archives pass through these texts unchanged.
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('latin1').on('data', (chunk: string) => (this[name] += chunk))
    child.stdin.on('error', () => undefined)
    this.exitCode = once(child, 'close').then(() => child.exitCode)
  }

  async finish(input = ''): Promise<[code: number | null, stdout: string, stderr: string]> {
    this.child.stdin.end(input, 'latin1')
    return [await this.exitCode, this.stdout, this.stderr]
  }

  async prints(text: string): Promise<void> {
    const what = `${this.child.spawnargs.join(' ')} prints ${text}`
    await eventually(what, () => this.stdout.includes(text), { timeoutMs: 60_000 })
  }
}

const [docker, skep] = [['docker'], [process.execPath, join(programsFolder, 'skep')]]
const port = 2376
/** More than the buffers of a connection hold. */
const payload = randomBytes(1024 * 1024).toString('latin1')
const failing = 'echo out; echo err >&2; exit 3'
const ticking = 'while :; do echo tick; sleep 0.2; done'
const container = ['--network', 'none', 'busybox', 'sh', '-c']

describe('commands that stream', function () {
  this.timeout(180_000)
  let lab: Lab
  const transports = new Map<string, Transport>()
  const started: Command[] = []

  before(async () => {
    lab = await Lab.create({ hosts: 2 })
    const [plain, secured] = [lab.host(1), lab.host(2)]
    const write = (name: string, content: string | Uint8Array): string => {
      writeFileSync(join(lab.folder, name), content)
      return join(lab.folder, name)
    }
    const authority = await issueCertificate('authority')
    const { pem, keyPem } = await issueCertificate('127.0.0.1', authority)
    const tls = [
      ...['--tlsverify', '--tlscacert', write('ca.pem', authority.pem)],
      ...['--tlscert', write('cert.pem', pem), '--tlskey', write('key.pem', keyPem)],
    ]
    const archive = write('busybox.tar', await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    await Promise.all(
      lab.hosts.map(async (host) => {
        await host.startDaemon(['-H', `tcp://127.0.0.1:${port}`, ...(host === secured ? tls : [])])
        await host.docker('load', '-q', '-i', archive)
        await host.docker('run', '-d', '--name', 'ticker', ...container, ticking)
        await host.docker('swarm', 'init')
        await host.docker('service', 'create', '-d', '--name', 'ticks', '--init', 'busybox', 'sh', '-c', ticking)
        await converged(host, 'ticks', 1)
      }),
    )

    const path = join(lab.folder, 'relay.sock')
    const relay = await Relay.start({ path }, () => connect({ path: plain.socketPath, allowHalfOpen: true }))
    transports.set('a unix socket', { host: plain, relay, flags: ['-H', `unix://${path}`] })
    const env = { HOME: plain.folder, PATH: writeSshStandIn(join(lab.folder, 'ssh'), path) }
    transports.set('SSH', { host: plain, relay, flags: ['-H', 'ssh://ann@far'], env })
    const overTcp = async (host: LabHost, flags: string[]): Promise<Transport> => {
      const tcp = await Relay.start({ host: '127.0.0.1', port: 0 }, () => {
        const fd = inNetns(host.netns, () => openSocket({ protocol: 'tcp', family: 4 }))
        return new Socket({ fd, allowHalfOpen: true }).setNoDelay().connect(port, '127.0.0.1')
      })
      return { host, relay: tcp, flags: ['-H', `tcp://127.0.0.1:${tcp.port}`, ...flags] }
    }
    transports.set('TCP', await overTcp(plain, []))
    transports.set('TLS', await overTcp(secured, tls))
  })
  afterEach(async function () {
    for (const { child } of started.splice(0)) child.kill('SIGKILL')
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    for (const { relay } of transports.values()) relay.close()
    await lab?.close()
  })

  // The tests of the engine use docker over a unix socket.
  for (const way of ['a unix socket', 'TCP', 'TLS', 'SSH'])
    for (const [client, [program = '', ...first]] of Object.entries(
      way === 'a unix socket' ? { skep } : { docker, skep },
    ))
      describe(`with ${client} over ${way}`, () => {
        const name = `${client}-${way.replaceAll(' ', '-').toLowerCase()}`
        const transport = (): Transport => transports.get(way) as Transport
        const start = (...words: string[]): Command => {
          const { host, flags, env } = transport()
          const all = { ...environment(host.folder), DOCKER_BUILDKIT: '0', ...env }
          const command = new Command(spawn(program, [...first, ...flags, ...words], { env: all }))
          started.push(command)
          return command
        }
        const outputOf = async (words: string[], input = ''): Promise<string> => {
          const [code, stdout, stderr] = await start(...words).finish(input)
          assert.equal(code, 0, `${words.join(' ')}: ${stderr}`)
          return stdout
        }

        it('pass on input, output and exit codes, also after the input has ended', async () => {
          const failed = [3, 'out\n', 'err\n']
          const echo = async (...words: string[]): Promise<void> => {
            const [code, stdout, stderr] = await start(...words, 'cat; echo err >&2; exit 3').finish(payload)
            assert.deepEqual([code, stdout === payload, stderr], [3, true, 'err\n'])
          }
          const runTwice = async (): Promise<void> => {
            assert.deepEqual(await start('run', '--name', name, ...container, failing).finish(), failed)
            assert.deepEqual(await start('logs', '-f', name).finish(), [0, 'out\n', 'err\n'])
            assert.deepEqual(await start('start', '-a', name).finish(), failed)
            assert.equal(await outputOf(['wait', name]), '3\n')
          }
          const attach = async (): Promise<void> => {
            const script = 'while read line; do echo "got $line"; [ "$line" = last ] && exit 3; done'
            const id = await transport().host.docker('run', '-di', ...container, script)
            const attached = start('attach', id)
            attached.child.stdin.write('first\n')
            await attached.prints('got first')
            assert.deepEqual(await attached.finish('last\n'), [3, 'got first\ngot last\n', ''])
          }
          const exec = async (): Promise<void> =>
            assert.deepEqual(await start('exec', 'ticker', 'sh', '-c', failing).finish(), failed)
          await Promise.all([
            ...[runTwice(), attach(), exec()],
            echo('run', '-i', '--rm', ...container),
            echo('exec', '-i', 'ticker', 'sh', '-c'),
          ])
        })

        it('carry archives both ways', async () => {
          const folder = join(lab.folder, name)
          mkdirSync(folder)
          writeFileSync(join(folder, 'sent'), payload, 'latin1')
          writeFileSync(join(folder, 'Dockerfile'), `FROM busybox\nCOPY sent /\nRUN echo ${name} | tr a-z A-Z\n`)
          const [code, ...printed] = await start('build', '-t', name, folder).finish()
          assert.deepEqual([code, printed.join('').includes(name.toUpperCase())], [0, true], printed.join(''))

          const { host } = transport()
          const saved = await outputOf(['save', name])
          await host.docker('rmi', name)
          assert.match(await outputOf(['load'], saved), new RegExp(`Loaded image: ${name}`))

          const built = await host.docker('create', name)
          await outputOf(['cp', join(folder, 'sent'), `${built}:/copied`])
          const image = (await outputOf(['import', '-'], await outputOf(['export', built]))).trim()
          const imported = await host.docker('create', image, 'true')
          for (const file of ['sent', 'copied']) {
            await outputOf(['cp', `${imported}:/${file}`, join(folder, `${file}.back`)])
            assert.ok(readFileSync(join(folder, `${file}.back`), 'latin1') === payload, `${file} is unchanged`)
          }
        })

        it('print as things happen, and fail if the connection is cut', async () => {
          const { host, relay } = transport()
          const created = await host.docker('create', ...container, ticking)
          const ticks = [
            ['run', '--name', `${name}-cut`, ...container, ticking],
            ['start', '-a', created],
            ['attach', 'ticker'],
            ['logs', '-f', '--tail', '1', 'ticker'],
            ['service', 'logs', '-f', '--tail', '1', 'ticks'],
          ].map((words) => start(...words))
          const exec = start('exec', 'ticker', 'sh', '-c', 'while echo tick; do sleep 0.2; done')
          const events = start('events', '--since', '1', '--filter', `container=${created}`)
          const stats = start('stats', '--format', '{{.Name}}', 'ticker')
          const wait = start('wait', 'ticker')
          await Promise.all([...ticks, exec].map((command) => command.prints('tick')))
          await Promise.all([events.prints('container start'), stats.prints('ticker')])

          // Docker's client takes an exec that still runs for one that ended with 0, and shows `--` for lost statistics.
          const failures = [...ticks, events, wait, ...(client === 'skep' ? [exec, stats] : [])]
          relay.cut()
          await exec.exitCode
          // `wait` does not show whether it had connected by then.
          await eventually('wait ends', () => {
            relay.cut()
            return wait.child.exitCode !== null
          })
          for (const command of failures) {
            const said = `${command.child.spawnargs.join(' ')}: ${command.stderr}`
            assert.notEqual(await command.exitCode, 0, said)
            // The cut may meet a request that has no answer yet, such as the start of a container that already prints.
            const reason = /the connection|error during connect/
            assert.match(command.stderr, client === 'skep' ? reason : /./, said)
          }
          await host.docker('rm', '-f', created, `${name}-cut`)
        })
      })
})
