import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinWords } from '#base/words.js'
import type { Lab } from '../../lab/lab.js'
import type { ImageRecipe } from '../images/busybox-image.js'
import { script } from '../images/entrypoints.js'
import { nginxImage } from '../images/nginx-image.js'
import { eventually } from '../eventually.js'
import { issueCertificate } from './issue-certificate.js'

/** What a CDN's customer can choose for a name. Without a choice, it redirects to HTTPS and verifies the origin. */
export type CdnChoice = 'challenge-by-http' | 'unverified' | 'flexible' | 'tunnel'

const tunnelPort = 7844
const temporaryPaths = (folder: string): string =>
  ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${folder}/${kind};`).join('\n')

/** nginx on the lab's outside machine, as a CDN whose origin is the first host. It also serves Cloudflare's lists of ranges. */
export class LabCdn implements AsyncDisposable {
  private constructor(
    private readonly folder: string,
    private readonly child: ChildProcess,
  ) {}

  /** `originRootsPem` are the authorities that it accepts at the origin. */
  static async start(lab: Lab, names: readonly string[], originRootsPem: string): Promise<LabCdn> {
    const { outside } = lab
    const folder = join(outside.folder, 'cdn')
    mkdirSync(folder)
    const root = await issueCertificate('edge')
    writeFileSync(join(folder, 'root.pem'), root.pem)
    writeFileSync(join(folder, 'origin-roots.pem'), originRootsPem)
    for (const name of names) {
      const { pem, keyPem } = await issueCertificate(name, root)
      writeFileSync(join(folder, `${name}.pem`), `${pem}\n${keyPem}`)
    }
    writeFileSync(join(folder, 'nginx.conf'), configuration(lab, folder))
    const child = outside.spawn('/usr/sbin/nginx', ['-e', 'stderr', '-c', join(folder, 'nginx.conf')], {
      stdio: 'ignore',
    })
    await eventually('the CDN answers', () =>
      outside.runOk('curl', ['-sS', '--noproxy', '*', `http://${outside.ipv4}/`]),
    )
    return new LabCdn(folder, child)
  }

  /** The authority of the certificates that visitors see. */
  get rootPath(): string {
    return join(this.folder, 'root.pem')
  }

  choose(name: string, choice: CdnChoice): void {
    writeFileSync(join(this.folder, `${choice}-${name}`), '')
  }

  undo(name: string, choice: CdnChoice): void {
    rmSync(join(this.folder, `${choice}-${name}`))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit')
  }
}

function configuration(lab: Lab, folder: string): string {
  const origin = lab.host(1).ipv4
  const ifChosen = (choice: CdnChoice, action: string): string => `if (-f ${folder}/${choice}-$host) { ${action}; }`
  return `daemon off; master_process off; pid ${folder}/nginx.pid; error_log stderr; events {}
http {
  access_log off;
  ${temporaryPaths(folder)}
  proxy_set_header Host $host;
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
  proxy_set_header X-Forwarded-Proto $scheme;
  proxy_ssl_server_name on; proxy_ssl_name $host; proxy_ssl_session_reuse off;
  server {
    listen 80;
    location / { return 301 https://$host$request_uri; }
    location /.well-known/acme-challenge/ {
      if (!-f ${folder}/challenge-by-http-$host) { return 301 https://$host$request_uri; }
      proxy_pass http://${origin};
    }
  }
  server {
    listen 443 ssl;
    ssl_certificate ${folder}/$ssl_server_name.pem; ssl_certificate_key ${folder}/$ssl_server_name.pem;
    location = /ips-v4 { return 200 "192.0.2.0/24\\n${lab.outside.ipv4}/32"; }
    location = /ips-v6 { return 200 "2001:db8::/32\\n${lab.outside.ipv6}/128"; }
    location / {
      error_page 502 = @invalid; error_page 418 = @unverified;
      ${ifChosen('unverified', 'return 418')}
      ${ifChosen('flexible', `proxy_pass http://${origin}`)}
      ${ifChosen('tunnel', `proxy_pass http://${origin}:${tunnelPort}`)}
      proxy_ssl_verify on; proxy_ssl_verify_depth 3; proxy_ssl_trusted_certificate ${folder}/origin-roots.pem;
      proxy_pass https://${origin};
    }
    location @unverified { proxy_pass https://${origin}; }
    location @invalid { return 526; }
  }
}
`
}

/** Stands for `cloudflared`: it needs the token file that its last argument names, and hands the CDN's requests to port 80 of loopback. */
export async function tunnelImage(name: string): Promise<ImageRecipe> {
  const { files, command } = await nginxImage(name, '1')
  const content = `pid /tmp/nginx.pid; events {} http { access_log off; ${temporaryPaths('/tmp')}
    server { listen ${tunnelPort}; location / { proxy_set_header Host $host; proxy_pass http://127.0.0.1:80; } } }`
  const program = script(`for last; do :; done; cat "$last" >/dev/null; test -s "$last"; exec ${joinWords(command)}`)
  return {
    name,
    entrypoint: ['cloudflared'],
    command: ['version'],
    user: '65532:65532',
    env: ['NO_AUTOUPDATE=true'],
    files: { ...files, '/usr/local/bin/cloudflared': program, '/etc/nginx/nginx.conf': { content } },
  }
}
