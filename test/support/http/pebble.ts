import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { execOk } from '#sys/exec.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'
import { freePort } from '../free-port.js'

const builtPebble = resolve(import.meta.dirname, '../../../.cache/pebble/bin/pebble')
const program = process.env['SKEP_TEST_PEBBLE'] ?? (existsSync(builtPebble) ? builtPebble : 'pebble')

/** Whether pebble has renewal information, profiles and settable lifetimes. Debian's has not. */
export const isCurrentPebble = program === builtPebble

export interface PebbleOptions {
  /** The host of a lab that it runs on. Without one it listens on loopback. */
  host?: Pick<LabHost, 'ipv4' | 'spawn' | 'runOk'>
  /** `ADDRESS:PORT` of the only name server that it asks. */
  nameServer: string
  /** The port on which it fetches tokens. */
  httpPort?: number
  lifetimeSeconds?: number
  /** It refuses orders for these names. */
  blockedNames?: string[]
  /** With these keys by their ids, it demands external account binding. */
  externalAccounts?: Record<string, string>
  /** The share of good nonces that it rejects. */
  badNoncePercent?: number
  /** It fetches no tokens. Its lookups end after 2 s, which a busy test with many names cannot always meet. */
  skipsValidation?: boolean
}

/** pebble, the ACME server that Let's Encrypt provides for tests. It forgets everything when it ends. */
export class Pebble implements AsyncDisposable {
  /** Its log since the last start. */
  log = ''
  /** Called when the log has grown. */
  onLog: (() => void) | undefined
  private child: ChildProcess | undefined

  private constructor(
    private readonly options: PebbleOptions,
    private readonly folder: string,
    private readonly address: string,
    private readonly managementAddress: string,
  ) {}

  static async start(options: PebbleOptions): Promise<Pebble> {
    const folder = mkdtempSync(join(tmpdir(), 'skep-pebble-'))
    const ip = options.host?.ipv4 ?? '127.0.0.1'
    const pebble = new Pebble(options, folder, `${ip}:${await freePort()}`, `${ip}:${await freePort()}`)
    try {
      await execOk('openssl', [
        ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '3650'],
        ...['-subj', '/CN=pebble', '-addext', `subjectAltName=IP:${ip}`],
        ...['-keyout', join(folder, 'tls.key'), '-out', pebble.serverRootPath],
      ])
      await pebble.restart()
    } catch (thrown) {
      await pebble[Symbol.asyncDispose]()
      throw thrown
    }
    return pebble
  }

  get directoryUrl(): string {
    return `https://${this.address}/dir`
  }

  /** The file that verifies the directory's server, not the certificates that it issues. */
  get serverRootPath(): string {
    return join(this.folder, 'tls.crt')
  }

  get serverRootPem(): string {
    return readFileSync(this.serverRootPath, 'utf8')
  }

  /** The flags of `swarm init` and `swarm update` that make a swarm order here. */
  get swarmFlags(): string[] {
    return ['--acme-directory', this.directoryUrl, '--acme-ca-cert', this.serverRootPath]
  }

  /** How many orders it has accepted since the last start. */
  get orderCount(): number {
    return this.log.match(/Added order /g)?.length ?? 0
  }

  /** Returns the path of a file with the root of the certificates that it issues. Each start creates another root. */
  async saveIssuingRoot(): Promise<string> {
    const path = join(this.folder, 'issuing-root.pem')
    await this.manage('/roots/0', '--output', path)
    return path
  }

  /** Sets the renewal information of a certificate. */
  async suggestRenewal(chainPem: string, startMs: number, endMs: number): Promise<void> {
    const suggestedWindow = { start: new Date(startMs), end: new Date(endMs) }
    const body = { Certificate: chainPem, ARIResponse: JSON.stringify({ suggestedWindow }) }
    await this.manage('/set-renewal-info/', '--data-binary', JSON.stringify(body))
  }

  /** Starts it at the same address, without accounts and orders. */
  async restart(): Promise<void> {
    await this.stop()
    const { host, nameServer, badNoncePercent = 0 } = this.options
    const configPath = join(this.folder, 'config.json')
    writeFileSync(configPath, JSON.stringify({ pebble: this.config() }))
    const args = ['-config', configPath, '-dnsserver', nameServer]
    const env = {
      PATH: process.env['PATH'],
      PEBBLE_VA_NOSLEEP: '1',
      ...(this.options.skipsValidation && { PEBBLE_VA_ALWAYS_VALID: '1' }),
      PEBBLE_AUTHZREUSE: '0',
      PEBBLE_WFE_NONCEREJECT: String(badNoncePercent),
    }
    const child = host ? host.spawn(program, args, { env }) : spawn(program, args, { env })
    this.child = child
    this.log = ''
    child.once('error', (thrown) => (this.log += `${thrown.message}: run scripts/setup.sh --test`))
    for (const output of [child.stdout, child.stderr])
      output?.on('data', (chunk) => {
        this.log += String(chunk)
        this.onLog?.()
      })
    await eventually('pebble answers', () =>
      this.curl(this.directoryUrl).catch((cause: unknown) => Promise.reject(new Error(this.log, { cause }))),
    )
  }

  async stop(): Promise<void> {
    const { child } = this
    this.child = undefined
    if (child?.kill('SIGKILL')) await once(child, 'exit')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    rmSync(this.folder, { recursive: true, force: true })
  }

  private config(): object {
    const { httpPort = 80, lifetimeSeconds = 90 * 86_400, blockedNames = [], externalAccounts } = this.options
    return {
      listenAddress: this.address,
      managementListenAddress: this.managementAddress,
      certificate: this.serverRootPath,
      privateKey: join(this.folder, 'tls.key'),
      httpPort,
      keyAlgorithm: 'ecdsa',
      domainBlocklist: blockedNames,
      externalAccountBindingRequired: externalAccounts !== undefined,
      externalAccountMACKeys: externalAccounts,
      // An order without a profile gets one by chance, so there is only one.
      profiles: { shortlived: { description: 'The only profile', validityPeriod: lifetimeSeconds } },
    }
  }

  private manage(path: string, ...args: string[]): Promise<string> {
    return this.curl(`https://${this.managementAddress}${path}`, ...args)
  }

  private curl(...args: string[]): Promise<string> {
    const all = ['-fsS', '--noproxy', '*', '--cacert', this.serverRootPath, ...args]
    return this.options.host ? this.options.host.runOk('curl', all) : execOk('curl', all)
  }
}
