import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import protobuf from 'protobufjs/minimal.js'
import { cpuMs } from '../measured-engine.js'
import type { WriteTarget } from './callers.js'
import { UnaryClient } from './unary-client.js'

const members = 3

/** Three members of etcd on loopback with mutual TLS, and their data in a folder. */
export class EtcdGroup implements AsyncDisposable {
  private constructor(
    private readonly processes: readonly ChildProcess[],
    /** The leader, once it is known. */
    public target: WriteTarget,
  ) {}

  static async start(dir: string): Promise<EtcdGroup> {
    const program = etcdProgram()
    const authority = await issueCertificate('bench')
    const issued = await issueCertificate('127.0.0.1', authority)
    const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => join(dir, name)) as [string, string, string]
    writeFileSync(ca, authority.pem)
    writeFileSync(cert, issued.pem)
    writeFileSync(key, issued.keyPem, { mode: 0o600 })
    const places: { name: string; client: string; peer: string }[] = []
    for (let n = 0; n < members; n++)
      places.push({
        name: `e${n}`,
        client: `127.0.0.1:${await freePort()}`,
        peer: `https://127.0.0.1:${await freePort()}`,
      })
    const tls = (prefix: string): string[] => [
      ...[`--${prefix}cert-file`, cert, `--${prefix}key-file`, key],
      ...[`--${prefix}trusted-ca-file`, ca, `--${prefix}client-cert-auth`],
    ]
    const processes = places.map(({ name, client, peer }) =>
      spawn(
        program,
        [
          ...['--name', name, '--data-dir', join(dir, name), '--logger', 'zap', '--log-level', 'error'],
          ...['--listen-client-urls', `https://${client}`, '--advertise-client-urls', `https://${client}`],
          ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
          ...['--initial-cluster', places.map((one) => `${one.name}=${one.peer}`).join(',')],
          ...tls(''),
          ...tls('peer-'),
        ],
        { stdio: ['ignore', 'ignore', 'inherit'] },
      ),
    )
    const targets = places.map(
      ({ client }): WriteTarget => ({
        address: client,
        path: '/etcdserverpb.KV/Put',
        tls: { rootsPem: authority.pem, keyPem: issued.keyPem, certPem: issued.pem },
        request: putRequest,
        cpuMs: () => cpuMs(processes.map(({ pid }) => pid ?? -1)),
      }),
    )
    const group = new EtcdGroup(processes, targets[0] as WriteTarget)
    try {
      group.target = await eventually(
        'etcd has a leader',
        async () => {
          for (const target of targets) if (await leads(target)) return target
          return undefined
        },
        { timeoutMs: 120_000 },
      )
      return group
    } catch (thrown) {
      await group[Symbol.asyncDispose]()
      throw thrown
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const running = this.processes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null)
    const ended = running.map((process) => new Promise((resolve) => process.once('exit', resolve)))
    for (const process of running) process.kill('SIGKILL')
    await Promise.all(ended)
  }
}

/** Whether the member names itself as the leader, in `StatusResponse` of etcd's API. */
async function leads(target: WriteTarget): Promise<boolean> {
  using client = await UnaryClient.connect({ ...target, path: '/etcdserverpb.Maintenance/Status' })
  const answer = protobuf.Reader.create(await client.ask(Buffer.alloc(0)))
  let member = ''
  let leader = ''
  while (answer.pos < answer.len) {
    const tag = answer.uint32()
    if (tag === 0x0a) {
      const header = protobuf.Reader.create(answer.bytes())
      while (header.pos < header.len) {
        if (header.uint32() === 0x10) member = String(header.uint64())
        else header.uint64()
      }
    } else if (tag === 0x20) leader = String(answer.uint64())
    else answer.skipType(tag & 7)
  }
  return member !== '' && member === leader
}

/** `PutRequest` of etcd's API, with its key (1) and value (2). */
function putRequest(value: Buffer): Buffer {
  return Buffer.from(protobuf.Writer.create().uint32(0x0a).string('bench').uint32(0x12).bytes(value).finish())
}

/** The installed program, or that of the distribution's package, which is unpacked without installing a service. */
function etcdProgram(): string {
  const installed = spawnSync('sh', ['-c', 'command -v etcd'], { encoding: 'utf8' }).stdout.trim()
  if (installed !== '') return installed
  const folder = join(repositoryRoot, '.cache/etcd')
  const program = join(folder, 'usr/bin/etcd')
  if (existsSync(program)) return program
  mkdirSync(folder, { recursive: true })
  spawnSync('apt-get', ['download', 'etcd-server'], { cwd: folder, stdio: 'ignore' })
  for (const name of readdirSync(folder)) spawnSync('dpkg', ['-x', name, '.'], { cwd: folder })
  if (!existsSync(program)) throw new Error('etcd is not installed, and its package etcd-server cannot be downloaded')
  return program
}
