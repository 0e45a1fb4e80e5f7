import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { filesWithLibraries } from '../../support/engine/host-files.js'
import { eventually } from '../../support/eventually.js'
import { askProxy } from '../../support/http/http-lab.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { nginxImage } from '../../support/images/nginx-image.js'
import { traefikProgram } from '../migration/shop.js'

export const caddyProgram = '/usr/bin/caddy'

const nginxFile = (servers: string): string => `error_log stderr warn;
pid /run/nginx.pid;
events {}
http {
  access_log off;
  ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path /tmp/${kind};`).join(' ')}
  ${servers}
}
`

/** Caddy sends no port and no X-Real-IP, so the answer tells whether skep's proxy has passed the request on. */
const siteConfig = (name: string): string =>
  nginxFile(`map $http_x_forwarded_for $client { ~^([^,]*) $1; }
  server { listen 80; return 200 "${name} $client $http_x_forwarded_proto $http_x_forwarded_port $http_x_real_ip"; }`)

const siteFile = (name: string): string => `services:
  ${name}:
    image: site:1
    restart: unless-stopped
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro", "data:/data"]
    networks: [default, web]
volumes: {data: {}}
networks: {web: {external: true}}
`

/** The program is too large to copy. */
const proxyFile = `services:
  caddy:
    image: caddy:2
    container_name: caddy
    restart: unless-stopped
    ports: ["80:80", "443:443", "443:443/udp"]
    volumes: [".:/etc/caddy:ro", "${caddyProgram}:${caddyProgram}:ro"]
    networks: [web]
networks: {web: {external: true}}
`

/** Caddy signs its own certificates. */
const caddyFile = `{
	local_certs
	skip_install_trust
}
shop.example.com {
	reverse_proxy shop:80
}
import sites/*.caddy
`

const nginxProxyConfig = (blog: string): string =>
  nginxFile(`ssl_certificate /etc/proxy/cert.pem; ssl_certificate_key /etc/proxy/key.pem;
  server { listen 80; return 301 https://$host$request_uri; }
  server { listen 443 ssl; server_name shop.example.com; location / { proxy_pass http://shop; } }
  server { listen 443 ssl; server_name blog.example.com; ${blog || 'return 404;'} }`)

const traefikShop = `http:
  routers: {shop: {rule: Host(\`shop.example.com\`), service: shop, tls: {}}}
  services: {shop: {loadBalancer: {servers: [{url: "http://shop"}]}}}
`
const traefikCommand = [
  '/traefik',
  '--global.checkNewVersion=false',
  '--providers.file.directory=/etc/proxy/dynamic',
  '--entryPoints.web.address=:80',
  '--entryPoints.web.http.redirections.entryPoint.to=websecure',
  '--entryPoints.websecure.address=:443',
]

/** After a reload, the old workers accept connections beside the new ones for a moment. So this waits for their end. */
async function reloadNginx(host: LabHost, container: string): Promise<void> {
  const listWorkers = async (): Promise<string[]> => {
    const { Processes: rows } = await host.getJson<{ Processes: string[][] }>(`/containers/${container}/top`)
    return rows.filter((row) => row.at(-1)?.includes('worker process')).map(([, pid = '']) => pid)
  }
  const old = await listWorkers()
  assert.notDeepEqual(old, [], 'nginx has no workers')
  await host.skep('kill', '-s', 'HUP', container)
  await eventually('the old workers have ended', async () => !(await listWorkers()).some((pid) => old.includes(pid)))
}

/** A server with the Compose projects `blog` and `shop` behind the project `proxy`, which is Caddy. */
export class ProxiedServer {
  private constructor(
    private readonly host: LabHost,
    readonly directory: string,
  ) {}

  static async start(host: LabHost, directory: string): Promise<ProxiedServer> {
    const server = new ProxiedServer(host, directory)
    const { [caddyProgram]: _, ...libraries } = filesWithLibraries([caddyProgram])
    const { healthcheck: _check, ...site } = await nginxImage('site:1', '1')
    const caddy = { name: 'caddy:2', command: ['caddy', 'run', '--config', '/etc/caddy/Caddyfile'], files: libraries }
    server.write('images.tar', await busyboxArchive([site, caddy]))
    await host.skep('load', '-q', '-i', join(directory, 'images.tar'))
    await host.skep('network', 'create', 'web')
    for (const name of ['blog', 'shop']) {
      server.write(`${name}/compose.yml`, siteFile(name))
      server.write(`${name}/nginx.conf`, siteConfig(name))
    }
    server.write('proxy/compose.yml', proxyFile)
    server.write('proxy/Caddyfile', caddyFile)
    server.write('proxy/sites/blog.caddy', 'blog.example.com {\n\treverse_proxy blog:80\n}\n')
    for (const project of ['blog', 'shop', 'proxy']) await server.compose(project, 'up', '-d')
    return server
  }

  write(path: string, content: string | Buffer): void {
    mkdirSync(dirname(join(this.directory, path)), { recursive: true })
    writeFileSync(join(this.directory, path), content)
  }

  compose(project: string, ...args: string[]): Promise<string> {
    return this.host.skep('compose', '-f', join(this.directory, project, 'compose.yml'), ...args)
  }

  /** Starts a proxy in Caddy's place that serves `shop`. `forwardBlog` adds the guide's lines, or takes them out. */
  async startOtherProxy(
    kind: 'nginx' | 'traefik',
  ): Promise<AsyncDisposable & { forwardBlog(isOn: boolean): Promise<void> }> {
    const { host, directory } = this
    const lines = readFileSync(join(directory, `proxy/sites/blog.${kind === 'nginx' ? 'nginx' : 'yml'}`), 'utf8')
    const configure = (blog: string): void =>
      kind === 'nginx'
        ? this.write('nginx/nginx.conf', nginxProxyConfig(blog))
        : this.write('traefik/dynamic/blog.yml', blog)
    const { pem, keyPem } = await issueCertificate('example.com')
    this.write('nginx/cert.pem', pem)
    this.write('nginx/key.pem', keyPem)
    this.write('traefik/dynamic/shop.yml', traefikShop)
    configure('')
    await host.skep(
      ...['run', '-d', '--name', kind, '--network', 'web', '-p', '80:80', '-p', '443:443'],
      ...['-v', `${join(directory, kind)}:/etc/proxy:ro`],
      ...(kind === 'nginx'
        ? ['site:1', 'nginx', '-e', 'stderr', '-c', '/etc/proxy/nginx.conf', '-g', 'daemon off;']
        : ['-v', `${traefikProgram}:/traefik:ro`, 'site:1', ...traefikCommand]),
    )
    return {
      forwardBlog: async (isOn) => {
        configure(isOn ? lines : '')
        if (kind === 'nginx') await reloadNginx(host, kind)
      },
      [Symbol.asyncDispose]: async () => {
        await host.skep('rm', '-f', kind)
      },
    }
  }
}

/** Keeps requesting a site from outside, each time with a new connection. */
export class Visitor implements AsyncDisposable {
  private isVisiting = true
  private readonly failures: Promise<string[]>

  constructor(lab: Lab, site: string) {
    this.failures = this.visit(lab, site)
  }

  /** Returns the requests that have failed. */
  end(): Promise<string[]> {
    this.isVisiting = false
    return this.failures
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end()
  }

  private async visit(lab: Lab, site: string): Promise<string[]> {
    const failures: string[] = []
    do {
      const answer = await askProxy(lab, lab.host(1), `https://${site}.example.com/`).then(
        ({ status, body }) => `${status} ${body}`,
        messageOf,
      )
      if (!answer.startsWith(`200 ${site} `)) failures.push(answer)
      await sleep(150)
    } while (this.isVisiting)
    return failures
  }
}
