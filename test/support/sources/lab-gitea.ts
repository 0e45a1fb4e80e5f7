import type { ChildProcess } from 'node:child_process'
import { chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { withPort, type LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { eventually } from '../eventually.js'
import { fromCondaForge, skipWithout } from '../skip.js'

const program = join(repositoryRoot, '.cache/gitea/bin/gitea')
const port = 3000
const user = 'acme'
/** Gitea refuses to run as root. The capability lets it reach the lab's directory. */
const asNobody = ['--reuid', '65534', '--inh-caps', '+dac_override', '--ambient-caps', '+dac_override']

export function skipWithoutGitea(context: Mocha.Context): void {
  if (!existsSync(program)) skipWithout(context, 'gitea', fromCondaForge)
}

/** The keys are those of Gitea's "Configuration Cheat Sheet". The first push creates a private repository. */
const settings = (address: string, folder: string): string => `RUN_USER = nobody
WORK_PATH = ${folder}
[server]
PROTOCOL = https
HTTP_ADDR = ${address}
HTTP_PORT = ${port}
ROOT_URL = https://${withPort(address, port)}/
CERT_FILE = ${folder}/cert.pem
KEY_FILE = ${folder}/key.pem
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[repository]
ENABLE_PUSH_CREATE_USER = true
DEFAULT_PUSH_CREATE_PRIVATE = true
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Error
`

/** Gitea over HTTPS on a host of the lab, with one user and that user's access token. */
export class LabGitea implements Disposable {
  private constructor(
    readonly host: LabHost,
    private readonly server: ChildProcess,
    readonly token: string,
    readonly certificatePath: string,
  ) {}

  static async start(host: LabHost): Promise<LabGitea> {
    const folder = join(host.folder, 'gitea')
    const [certificatePath, settingsPath] = [join(folder, 'cert.pem'), join(folder, 'app.ini')]
    mkdirSync(folder)
    writeFileSync(settingsPath, settings(host.publicAddress, folder))
    for (const path of [folder, settingsPath]) chownSync(path, 65534, 65534)
    await host.runOk('openssl', [
      ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=gitea'],
      ...['-days', '3650'],
      ...[
        '-addext',
        `subjectAltName=IP:${host.publicAddress}`,
        '-keyout',
        join(folder, 'key.pem'),
        '-out',
        certificatePath,
      ],
    ])
    const gitea = [...asNobody, 'env', 'USER=nobody', `HOME=${folder}`, program, '--config', settingsPath]
    const server = host.spawn('setpriv', [...gitea, 'web'], { stdio: ['ignore', 'ignore', 'inherit'] })
    try {
      const health = [
        '--silent',
        '--fail',
        '--cacert',
        certificatePath,
        `https://${withPort(host.publicAddress, port)}/api/healthz`,
      ]
      await eventually('Gitea answers', () => host.runOk('curl', health), { timeoutMs: 60_000, everyMs: 500 })
      const created = await host.runOk('setpriv', [
        ...[...gitea, 'admin', 'user', 'create', '--username', user, '--email', 'team@example.com'],
        ...['--random-password', '--must-change-password=false', '--access-token'],
      ])
      return new LabGitea(host, server, must(/\b[0-9a-f]{40}\b/.exec(created)?.[0], created), certificatePath)
    } catch (thrown) {
      server.kill('SIGKILL')
      throw thrown
    }
  }

  urlOf(repository: string): string {
    return `https://${withPort(this.host.publicAddress, port)}/${user}/${repository}.git`
  }

  /** Runs git in a work tree, as a developer who may push. */
  git(directory: string, ...args: string[]): Promise<string> {
    const config = [
      'user.name=Test',
      'user.email=test@example.com',
      `http.extraHeader=Authorization: Basic ${btoa(`${user}:${this.token}`)}`,
    ]
    return this.host.runOk('git', ['-C', directory, ...config.flatMap((one) => ['-c', one]), ...args], {
      env: { GIT_SSL_CAINFO: this.certificatePath },
    })
  }

  [Symbol.dispose](): void {
    this.server.kill('SIGKILL')
  }
}
