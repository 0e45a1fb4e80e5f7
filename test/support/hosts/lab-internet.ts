import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { execOk } from '#sys/exec.js'
import type { Lab } from '../../lab/lab.js'
import { Minio } from '../data/minio.js'
import { eventually } from '../eventually.js'
import { Pebble } from '../http/pebble.js'
import { mirrorOf, startMirror } from '../images/public-images.js'
import { NameServer } from '../networks/name-server.js'

/** One registry answers to all these names, so a repository's path is the same in each. */
const registryNames = ['registry-1.docker.io', 'docker.io', 'index.docker.io', 'ghcr.io', 'quay.io', 'lscr.io']
const s3Name = 's3.example.com'
const acmeName = 'acme-v02.api.letsencrypt.org'
const serviceNames = [...registryNames, s3Name, acmeName]

export const bucketCredentials = 'AWS_ACCESS_KEY_ID=root-key\nAWS_SECRET_ACCESS_KEY=root-key-secret\n'

/**
 * Stands in for the internet. The lab's outside machine runs these services under their real names: a name server,
 * an empty Docker Hub, Let's Encrypt, and the bucket `backups` at s3.example.com. Nothing leaves the lab.
 */
export class LabInternet implements AsyncDisposable {
  private constructor(
    /** The name server reads this file at each query. It has lines `ADDRESS NAME...`, and a name may begin with `*.`. */
    readonly namesPath: string,
    /** The certificates of the authorities that its clients have to trust. */
    readonly authorities: string,
    private readonly parts: AsyncDisposableStack,
  ) {}

  /** With `registryAddress`, that proxy of the lab's mirror answers as Docker Hub. */
  static async start(lab: Lab, registryAddress = mirrorOf(lab)): Promise<LabInternet> {
    const { outside } = lab
    const directory = join(lab.folder, 'internet')
    const at = (name: string): string => join(directory, name)
    mkdirSync(directory)
    await using parts = new AsyncDisposableStack()

    const lines = [
      `${outside.ipv4} ${serviceNames.join(' ')}`,
      ...lab.hosts.map(({ ipv4, n }) => `${ipv4} host${n}`),
      `${lab.host(1).ipv4} *.example.com`,
    ]
    writeFileSync(at('names'), `${lines.join('\n')}\n`)
    const names = parts.use(new NameServer((name) => lookUp(at('names'), name)))
    await inNetns(outside.netns, () => ({ bound: names.bindUdp(outside.ipv4, 53) })).bound
    const pebble = parts.use(await Pebble.start({ host: outside, nameServer: await names.serveHost(outside) }))
    const minio = parts.use(await Minio.start(at('s3'), outside))
    await Promise.all([minio.mc('mb', 'test/backups'), startMirror(lab)])

    await execOk('openssl', [
      ...['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '3650'],
      ...['-subj', '/CN=lab', '-addext', `subjectAltName=${serviceNames.map((name) => `DNS:${name}`).join(',')}`],
      ...['-keyout', at('front.pem.key'), '-out', at('front.pem')],
    ])
    writeFileSync(
      at('front.cfg'),
      `global
  maxconn 500
defaults
  mode http
  timeout connect 10s
  timeout client 10m
  timeout server 10m
frontend front
  bind ${outside.ipv4}:443 ssl crt ${at('front.pem')}
  http-request set-header X-Forwarded-Proto https
  use_backend s3 if { hdr_dom(host) ${s3Name} }
  use_backend acme if { hdr_dom(host) ${acmeName} }
  default_backend registry
backend s3
  server only ${new URL(minio.url).host}
backend acme
  http-request set-path /dir if { path /directory }
  server only ${new URL(pebble.directoryUrl).host} ssl verify required ca-file ${pebble.serverRootPath}
backend registry
  server only ${registryAddress}
`,
    )
    // It ends with the lab.
    outside.spawn('haproxy', ['-f', at('front.cfg')], { stdio: 'ignore' }).unref()
    const probe = ['-fsS', '--cacert', at('front.pem'), '--resolve', `${acmeName}:443:${outside.ipv4}`]
    await eventually('the internet answers', () => outside.runOk('curl', [...probe, `https://${acmeName}/directory`]))

    const roots = [at('front.pem'), await pebble.saveIssuingRoot()]
    return new LabInternet(at('names'), roots.map((path) => readFileSync(path, 'utf8')).join(''), parts.move())
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.parts.disposeAsync()
  }
}

/** Returns the addresses that the file gives to this name, or else to a wildcard that matches it. */
function lookUp(path: string, name: string): string[] {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
  const lines = text.split('\n').map((line) => line.trim().split(/\s+/))
  const addressesIf = (matches: (pattern: string) => boolean): string[] =>
    lines.flatMap(([address = '', ...patterns]) => (patterns.some(matches) ? [address] : []))
  const exact = addressesIf((pattern) => pattern === name)
  return exact.length > 0
    ? exact
    : addressesIf((pattern) => pattern.startsWith('*.') && name.endsWith(pattern.slice(1)))
}
