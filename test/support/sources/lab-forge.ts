import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { dirname, join } from 'node:path'
import { createServer as createTlsServer } from 'node:tls'
import { inNetns } from '#engine/kernel/netns.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { execOk } from '#sys/exec.js'
import type { LabHost } from '../../lab/lab-host.js'
import { serveRepositories } from '../builds/git-server.js'

export const forgeToken = 'glpat-a-token-of-the-lab'
const [httpsPort, sshPort, silentPort] = [8443, 2222, 8444]

/** The files of a commit: a text, a link, an object to write as JSON, or null to delete one. */
export type Files = Record<string, string | { link: string } | object | null>

/** Git's own servers on a host of the lab: `git http-backend` behind TLS with a token, and sshd. */
export class LabForge implements Disposable {
  /** How often it was asked for the branches of a repository over HTTPS. */
  questions = 0
  /** The repositories for which it was sent the token. */
  readonly gotToken = new Set<string>()
  /** With true, HTTPS has only git's protocol 0, as behind an sshd that drops `GIT_PROTOCOL`. */
  isOld = false
  private readonly servers: Server[] = []
  private readonly connections = new Set<Socket>()

  private constructor(
    private readonly host: LabHost,
    readonly folder: string,
  ) {}

  static async start(host: LabHost): Promise<LabForge> {
    const forge = new LabForge(host, join(host.folder, 'forge'))
    mkdirSync(forge.folder)
    await execOk('openssl', [
      ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=forge'],
      ...['-days', '3650'],
      ...[
        '-addext',
        `subjectAltName=IP:${host.ipv4},IP:127.0.0.1,DNS:forge.test`,
        '-keyout',
        forge.at('key.pem'),
        '-out',
        forge.at('cert.pem'),
      ],
    ])
    await forge.listen(forge.createHttpsServer(), httpsPort)
    await forge.listen(createServer(), silentPort)
    return forge
  }

  at(name: string): string {
    return join(this.folder, name)
  }

  urlOf(repository: string): string {
    return `https://${this.host.ipv4}:${httpsPort}/${repository}`
  }

  /** It accepts connections, and never answers. */
  get silentUrl(): string {
    return `https://${this.host.ipv4}:${silentPort}/any.git`
  }

  /** Runs `skep stack follow` with the token and the certificate. */
  follow(
    manager: Pick<LabHost, 'runSkep' | 'socketPath'>,
    stack: string,
    repository: string,
    ...flags: string[]
  ): ReturnType<LabHost['runSkep']> {
    const access = ['--cacert', this.at('cert.pem'), '--password-stdin']
    const words = ['stack', 'follow', '-q', stack, this.urlOf(repository), ...access, ...flags]
    return manager.runSkep(['-H', `unix://${manager.socketPath}`, ...words], { input: forgeToken })
  }

  async git(repository: string, args: readonly string[], input?: string): Promise<string> {
    const settings = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com']
    const options = { cwd: this.at(repository), env: { PATH: process.env['PATH'] }, ...(input && { input }) }
    return (await execOk('git', [...settings, ...args], options)).trim()
  }

  /** Creates the repository if it is new. Returns the commit. */
  async push(repository: string, files: Files, message = 'Change'): Promise<string> {
    if (mkdirSync(this.at(repository), { recursive: true })) await this.git(repository, ['init', '-q', '-b', 'main'])
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.at(repository), name)
      mkdirSync(dirname(path), { recursive: true })
      rmSync(path, { force: true })
      if (typeof content === 'string') writeFileSync(path, content)
      else if (content && 'link' in content) symlinkSync(content.link, path)
      else if (content) writeFileSync(path, JSON.stringify(content))
    }
    if (Object.keys(files).length > 0) await this.git(repository, ['add', '--', ...Object.keys(files)])
    await this.git(repository, ['commit', '-q', '--allow-empty', '-m', message])
    return this.git(repository, ['rev-parse', 'HEAD'])
  }

  /** For code that runs in the test's own network. */
  async serveOnLoopback(repository: string): Promise<Repository> {
    const server = this.createHttpsServer()
    this.servers.push(server)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/${repository}`
    const caCertificate = readFileSync(this.at('cert.pem'), 'utf8')
    return { url, username: '', password: forgeToken, caCertificate, hostKeys: [], privateKey: '', publicKey: '' }
  }

  /** Starts sshd for each connection. */
  async serveSsh(
    sshd: string,
  ): Promise<{ urlOf(repository: string): string; knownHostsName: string; hostKey: string; allow(key: string): void }> {
    await execOk('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', this.at('host_key')])
    const files = {
      authorized_keys: '',
      passwd: 'git:x:65534:65534::/:/bin/sh',
      gitconfig: '[safe]\ndirectory = *',
      sshd_config: `HostKey ${this.at('host_key')}\nAuthorizedKeysFile ${this.at('authorized_keys')}\nStrictModes no
AcceptEnv GIT_PROTOCOL\nSetEnv GIT_CONFIG_GLOBAL=${this.at('gitconfig')}`,
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(this.at(name), `${text}\n`)
    // As root, sshd needs a user and a directory of its own. The capability lets it reach this checkout.
    const script = `mount --bind ${this.at('passwd')} /etc/passwd
exec setpriv --reuid 65534 --inh-caps +dac_override --ambient-caps +dac_override ${sshd} -i -f ${this.at('sshd_config')}`
    const server = createServer({ pauseOnConnect: true }, (connection) =>
      spawn('unshare', ['--mount', 'sh', '-c', script], { stdio: [connection, connection, 'ignore'] }).once(
        'exit',
        () => connection.destroy(),
      ),
    )
    await this.listen(server, sshPort)
    return {
      knownHostsName: `[${this.host.ipv4}]:${sshPort}`,
      urlOf: (repository) => `ssh://git@${this.host.ipv4}:${sshPort}${this.at(repository)}`,
      hostKey: readFileSync(this.at('host_key.pub'), 'utf8'),
      allow: (key) => appendFileSync(this.at('authorized_keys'), `restrict ${key}\n`),
    }
  }

  [Symbol.dispose](): void {
    for (const server of this.servers) server.close()
    for (const connection of this.connections) connection.destroy()
  }

  private createHttpsServer(): Server {
    const web = serveRepositories(this.folder, (header) => header === `Basic ${btoa(`git:${forgeToken}`)}`)
    web.on('request', ({ url = '' }) => (this.questions += Number(url.includes('/info/refs'))))
    web.prependListener('request', ({ url = '', headers }) => {
      if (headers.authorization) this.gotToken.add(url.split('/')[1] ?? '')
      if (this.isOld) delete headers['git-protocol']
    })
    const tls = { key: readFileSync(this.at('key.pem')), cert: readFileSync(this.at('cert.pem')) }
    return createTlsServer(tls, (connection) => web.emit('connection', connection))
  }

  private async listen(server: Server, port: number): Promise<void> {
    this.servers.push(server)
    server.on('connection', (connection: Socket) => this.connections.add(connection.on('error', () => undefined)))
    await once(
      inNetns(this.host.netns, () => server.listen(port)),
      'listening',
    )
  }
}

/** A service that stops at once, and whose update is judged at once. */
export const quickService = (more: object = {}): object => ({
  image: 'busybox',
  command: ['sleep', '1000'],
  stop_signal: 'KILL',
  deploy: { update_config: { monitor: '1ms' } },
  ...more,
})
