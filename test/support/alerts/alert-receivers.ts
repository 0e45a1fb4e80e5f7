import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Scope } from '#base/scope.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'
import { freePort } from '../free-port.js'
import { fromCondaForge, skipWithout } from '../skip.js'

const ntfyProgram = join(import.meta.dirname, '../../../.cache/alert-tools/bin/ntfy')
const alertmanagerProgram = '/usr/bin/prometheus-alertmanager'

type Host = Pick<LabHost, 'ipv4' | 'spawn' | 'http'>

export interface AlertReceiver {
  /** The arguments of `skep alert add`. */
  name: string
  url: string
  /** The text of all that it has received, oldest first. */
  messages(): Promise<string[]>
}

/** An alert as Alertmanager passes it on. */
export interface ForwardedAlert {
  status: 'firing' | 'resolved'
  labels: Record<string, string>
  annotations: Record<string, string>
}

export interface Mail {
  /** The name after `EHLO`. */
  greeting: string
  recipients: string[]
  headers: Record<string, string>
  text: string
  isEncrypted: boolean
}

export interface AlertReceivers extends AsyncDisposable {
  ntfy: AlertReceiver
  alertmanager: AlertReceiver & { forwarded: () => ForwardedAlert[] }
  mail: AlertReceiver & { mails: () => Mail[] }
  all: AlertReceiver[]
}

/** Starts ntfy, Alertmanager and aiosmtpd on a host of a lab, or on loopback. Skips the tests if one is missing. */
export async function startAlertReceivers(context: Mocha.Context | undefined, host?: Host): Promise<AlertReceivers> {
  if (context && !existsSync(ntfyProgram)) skipWithout(context, 'ntfy', fromCondaForge)
  if (context && !existsSync(alertmanagerProgram)) skipWithout(context, 'Alertmanager')
  if (context && !existsSync('/usr/lib/python3/dist-packages/aiosmtpd')) skipWithout(context, 'aiosmtpd')
  const servers = new ReceiverServers(host)
  try {
    const ntfy = await servers.startNtfy()
    const alertmanager = await servers.startAlertmanager()
    const mail = await servers.startMail()
    const all = [ntfy, alertmanager, mail]
    return { ntfy, alertmanager, mail, all, [Symbol.asyncDispose]: () => servers[Symbol.asyncDispose]() }
  } catch (thrown) {
    await servers[Symbol.asyncDispose]()
    throw thrown
  }
}

/** Owns the processes and files of receivers. */
export class ReceiverServers extends Scope {
  readonly folder = mkdtempSync(join(tmpdir(), 'skep-receivers-'))
  private readonly ip: string

  constructor(private readonly host?: Host) {
    super()
    this.ip = host?.ipv4 ?? '127.0.0.1'
    this.defer(() => rmSync(this.folder, { recursive: true, force: true }))
  }

  async startNtfy(): Promise<AlertReceiver> {
    const address = `${this.ip}:${await freePort()}`
    const config = this.writeConfig('ntfy.yml', { 'listen-http': address, 'visitor-request-limit-burst': 1_000_000 })
    await this.start(ntfyProgram, ['serve', '--config', config], () => this.get(`http://${address}/v1/health`))
    const poll = (): Promise<string> => this.get(`http://${address}/ops/json?poll=1`)
    return {
      name: 'ntfy',
      url: `http://${address}/ops?tpl=yes&t={{.title}}&m={{.text}}`,
      messages: async () => parseLines<{ message: string }>(await poll()).map(({ message }) => message),
    }
  }

  /** Alertmanager's API lists no resolved alerts, so it passes all alerts on to a webhook that records them. */
  async startAlertmanager(): Promise<AlertReceivers['alertmanager']> {
    const hook = await this.startRecorder<{ alerts: ForwardedAlert[] }>('webhook')
    const address = `${this.ip}:${await freePort()}`
    const config = this.writeConfig('alertmanager.yml', {
      route: { receiver: 'recorder', group_by: ['...'], group_wait: '0s', group_interval: '1s' },
      receivers: [{ name: 'recorder', webhook_configs: [{ url: `http://${hook.address}/` }] }],
    })
    const args = [
      `--config.file=${config}`,
      `--storage.path=${join(this.folder, 'alertmanager')}`,
      `--web.listen-address=${address}`,
      // An empty address turns clustering off.
      '--cluster.listen-address=',
    ]
    await this.start(alertmanagerProgram, args, () => this.get(`http://${address}/-/ready`))
    const forwarded = (): ForwardedAlert[] => hook.read().flatMap(({ alerts }) => alerts)
    const url = `http://${address}/api/v2/alerts`
    return { name: 'alertmanager', url, forwarded, messages: async () => forwarded().map(describeForwarded) }
  }

  /** With `tls`, it demands the user `ops` with the password `p@ss`. The file has its certificate and key. */
  async startMail(tls?: { scheme: 'smtp' | 'smtps'; pemPath: string }): Promise<AlertReceivers['mail']> {
    const { address, read } = await this.startRecorder<Mail>(tls?.scheme ?? 'smtp', ...(tls ? [tls.pemPath] : []))
    const rest = `${address}?from=skep@example.test&to=ops@example.test`
    const url = tls ? `${tls.scheme}://ops:p%40ss@${rest}` : `smtp://${rest}&tls=off`
    return { name: 'mail', url, mails: read, messages: async () => read().map(({ text }) => text) }
  }

  private async startRecorder<T>(kind: string, ...rest: string[]): Promise<{ address: string; read: () => T[] }> {
    const port = String(await freePort())
    const path = join(this.folder, `${port}.jsonl`)
    const args = [join(import.meta.dirname, 'alert-recorder.py'), kind, this.ip, port, path, ...rest]
    const read = (): T[] => parseLines(readFileSync(path, 'utf8'))
    await this.start('/usr/bin/python3', args, async () => read())
    return { address: `${this.ip}:${port}`, read }
  }

  private async start(program: string, args: string[], probe: () => Promise<unknown>): Promise<void> {
    const options = { env: { PATH: process.env['PATH'] } }
    const child: ChildProcess = this.host ? this.host.spawn(program, args, options) : spawn(program, args, options)
    await once(child, 'spawn')
    this.defer(() => child.kill('SIGKILL') && once(child, 'exit'))
    let log = ''
    for (const output of [child.stdout, child.stderr]) output?.on('data', (chunk) => (log += String(chunk)))
    await eventually(`${program} serves`, () =>
      probe().catch((cause: unknown) => Promise.reject(new Error(log, { cause }))),
    )
  }

  /** JSON is also YAML. */
  private writeConfig(name: string, config: object): string {
    writeFileSync(join(this.folder, name), JSON.stringify(config))
    return join(this.folder, name)
  }

  private async get(url: string): Promise<string> {
    const { status, body } = await (this.host?.http(url) ??
      fetch(url).then(async (answer) => ({ status: answer.status, body: await answer.text() })))
    if (status !== 200) throw new Error(`${url} answers ${status}: ${body}`)
    return body
  }
}

/** Leaves out a last line that is not complete. */
function parseLines<T>(text: string): T[] {
  const lines = text.split('\n').slice(0, -1)
  return lines.map((line) => JSON.parse(line) as T)
}

/** The alert in the words that the other receivers get. */
function describeForwarded({ status, labels, annotations }: ForwardedAlert): string {
  const { summary, remedy, affected } = annotations
  const about = `[${labels['alertname']}] ${`${labels['kind']} ${labels['name'] ?? ''}`.trim()}\n${summary}`
  if (status === 'resolved') return `RESOLVED ${about}`
  const lines = [`PROBLEM ${about}`, remedy && `Remedy: ${remedy}`, affected && `Also affected: ${affected}`]
  return lines.filter(Boolean).join('\n')
}
