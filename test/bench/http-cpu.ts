import type { ChildProcess } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { openRetriesFile } from '#agent/http/proxy-attempts.js'
import { must } from '#base/assert.js'
import { execOk } from '#sys/exec.js'
import { startSwarm } from '../lab/swarm.js'
import type { LabHost } from '../lab/lab-host.js'
import { repositoryRoot } from '../lab/lab-paths.js'
import type { Lab } from '../lab/lab.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { earlierDaemon, isInHistory } from '../support/releases/earlier-release.js'
import { eventually } from '../support/eventually.js'
import { copyHaproxy, haproxyDirectory, otherHaproxys } from '../support/http/haproxy.js'
import { createRoutedService, proxyPids, waitForRoute } from '../support/http/http-lab.js'
import { issueCertificate } from '../support/http/issue-certificate.js'
import { nginxImage } from '../support/images/nginx-image.js'
import { repetitions, type BenchContext } from './bench.js'
import { cpuMs } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const name = 'app.internal'
const usualRounds = 5
const traefikPath = join(repositoryRoot, '.cache/traefik/bin/traefik')

interface Proxy {
  name: string
  lab: Lab
  ports: { http: number; https: number }
  pids: () => number[]
}

const loads = [
  { method: 'GET', scheme: 'http', replicas: 1 },
  { method: 'GET', scheme: 'https', replicas: 1 },
  { method: 'POST', scheme: 'https', replicas: 1 },
  { method: 'GET', scheme: 'https', replicas: 3 },
] as const

interface HttpCpuOptions {
  daemon: string
  /** Whether release 0.3.0 and the other HAProxys are measured too. */
  versions: boolean
}

/**
 * The CPU time for a request on 16 kept connections to nginx, with each HAProxy: of skep's proxy and skepd together, of
 * release 0.3.0, of an HAProxy with a short configuration that writes the same log, and of Traefik with its access log.
 */
export async function benchHttpCpu(context: BenchContext, options: HttpCpuOptions): Promise<Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'skep-haproxy-'))
  try {
    chmodSync(folder, 0o755)
    const usualPath = `${process.env['PATH']}:/usr/sbin`
    const unpacked = otherHaproxys.filter((other) => options.versions && existsSync(haproxyDirectory(other)))
    const figures: Figure[] = []
    for (const path of [usualPath, ...unpacked.map((other) => `${copyHaproxy(other, folder)}:${usualPath}`)])
      figures.push(...(await benchHaproxy(context, options, `PATH=${path}`)))
    return figures
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Measures with the HAProxy that the setting of PATH leads to. */
async function benchHaproxy(
  context: BenchContext,
  { daemon, versions }: HttpCpuOptions,
  pathSetting: string,
): Promise<Figure[]> {
  const version = /version (\d+\.\d+)/.exec(await execOk('env', [pathSetting, 'haproxy', '-v']))?.[1]
  const labs: Lab[] = []
  const children: ChildProcess[] = []
  const startSkep = async (title: string, command: string[]): Promise<Proxy> => {
    const lab = await startSwarm({
      hosts: 1,
      managers: 1,
      heartbeat: '5s',
      daemon: ['env', pathSetting, ...command],
      flags: ['--log-level', 'info'],
    })
    labs.push(lab)
    await startService(lab)
    const host = lab.host(1)
    return {
      name: title,
      lab,
      ports: { http: 80, https: 443 },
      pids: () => [...proxyPids(host), host.daemon?.pid ?? -1],
    }
  }
  try {
    const own = await startSkep('skep', [daemon])
    // The other HAProxys take the format of the log from its configuration.
    await waitForProxy(own)
    const { lab } = own
    const host = lab.host(1)
    const address = await startContainer(host)
    const daemonPids = [host.daemon?.pid ?? -1]
    const { pem, keyPem } = await issueCertificate(name, await issueCertificate('authority'))
    writeFileSync(join(lab.folder, 'site.pem'), `${pem}\n${keyPem}`)
    const start = (program: string, args: string[], log: string): (() => number[]) => {
      const child = host.spawn(program, args, {
        cwd: lab.folder,
        // As skep's proxy has: the kernel may share CPUs by session, and a proxy that waits longer works in batches.
        detached: true,
        stdio: ['ignore', openSync(join(lab.folder, log), 'a'), 'inherit'],
      })
      children.push(child)
      return () => [child.pid ?? -1]
    }
    const startHaproxy = (title: string, ports: Proxy['ports'], backendLine = ''): Proxy => ({
      name: title,
      lab,
      ports,
      pids: start('env', [pathSetting, 'haproxy', ...haproxyArgs(lab, address, ports, backendLine)], 'haproxy.log'),
    })
    // Like skep's proxy, it loses no POST to a connection that the server closes. So it shows what that alone costs.
    const reconnecting = startHaproxy(
      'HAProxy with a connection per POST',
      { http: 7080, https: 7443 },
      'option http-server-close',
    )
    const others: Proxy[] = [
      ...(versions && isInHistory('0.3.0') ? [await startSkep('0.3.0', await earlierDaemon('0.3.0'))] : []),
      startHaproxy('plain HAProxy', { http: 8080, https: 8443 }),
    ]
    if (existsSync(traefikPath))
      others.push({
        name: 'Traefik',
        lab,
        ports: { http: 9080, https: 9443 },
        pids: start(traefikPath, traefikArgs(lab, address), 'traefik.log'),
      })
    else context.say('http-cpu: Traefik is missing; scripts/setup.sh --bench installs it where micromamba exists')
    for (const proxy of [...others, reconnecting]) await waitForProxy(proxy)
    await eventually('HAProxy writes its log', () => statSync(join(lab.folder, 'haproxy.log')).size > 0)

    // The first requests also compile skepd's code for the log.
    for (const proxy of [own, ...others]) await measure(proxy, loads[0])
    const figures: Figure[] = []
    for (const load of loads) {
      const subject = `HAProxy ${version}, ${load.method} by ${load.scheme.toUpperCase()}${load.replicas > 1 ? ` to ${load.replicas} replicas` : ''}`
      // The other proxies have one container, so only the swarms are compared with several.
      const peers = others.filter((other) => load.replicas === 1 || other.lab !== lab)
      if (load.method === 'POST') peers.push(reconnecting)
      if (load.replicas > 1) for (const one of labs) await one.host(1).skep('service', 'scale', `app=${load.replicas}`)
      context.say(`http-cpu: ${subject}`)
      const samples = new Map([own, ...peers].map((proxy): [Proxy, number[]] => [proxy, []]))
      const shares: number[] = []
      // The proxies take turns, so that other load on the machine hits all alike.
      for (let round = 0; round < repetitions(context, usualRounds); round++)
        for (const [proxy, values] of samples) {
          const [daemonBeforeMs, allBeforeMs] = [cpuMs(daemonPids), cpuMs(own.pids())]
          values.push(await measure(proxy, load))
          if (proxy === own) shares.push((cpuMs(daemonPids) - daemonBeforeMs) / (cpuMs(own.pids()) - allBeforeMs))
        }
      const share = rounded(100 * summarise(shares).median)
      figures.push({ bench: 'http-cpu', subject, figure: "skepd's share of the CPU", unit: '%', skep: share })
      const medianOf = (proxy: Proxy): number => rounded(summarise(samples.get(proxy) ?? []).median)
      context.say(`http-cpu: ${[own, ...peers].map((proxy) => `${proxy.name} ${medianOf(proxy)}`).join(', ')} µs`)
      for (const other of peers)
        figures.push({
          bench: 'http-cpu',
          subject,
          figure: 'CPU per 1,000 requests',
          unit: 'ms',
          skep: medianOf(own),
          peer: medianOf(other),
          peerName: other.name,
        })
    }
    return figures
  } finally {
    for (const child of children) child.kill('SIGKILL')
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    for (const lab of labs) await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function waitForProxy({ name: title, lab, ports }: Proxy): Promise<void> {
  const host = lab.host(1)
  const wait = (): Promise<unknown> => waitForRoute(lab, host, `https://${name}:${ports.https}/`)
  try {
    await wait()
  } catch (cause) {
    if (title !== '0.3.0') throw new Error(`${title} does not serve: ${String(cause)}`, { cause })
    // That release can miss a reload of HAProxy 3.2, which a new daemon makes up for.
    await host.restart()
    await wait()
  }
}

async function startService(lab: Lab): Promise<void> {
  const host = lab.host(1)
  const archive = join(lab.folder, 'nginx.tar')
  writeFileSync(archive, await busyboxArchive([await nginxImage('nginx:1', '1')]))
  await host.docker('load', '-q', '-i', archive)
  await createRoutedService(host, 'app', `${name}=80 https=optional`, '--no-healthcheck', 'nginx:1')
}

/** Starts nginx for the other proxies, and returns its address. */
async function startContainer(host: LabHost): Promise<string> {
  await host.docker('run', '-d', '--no-healthcheck', '--name', 'plain', 'nginx:1')
  return host.docker('inspect', '--format', '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}', 'plain')
}

/** Returns the proxy's CPU time for 1,000 requests. */
async function measure(proxy: Proxy, load: (typeof loads)[number], seconds = 1): Promise<number> {
  const { method, scheme } = load
  const { lab } = proxy
  const script = join(lab.folder, 'wrk.lua')
  writeFileSync(script, method === 'POST' ? 'wrk.method = "POST"\nwrk.body = string.rep("x", 200)\n' : '')
  const url = `${scheme}://${lab.host(1).ipv4}:${proxy.ports[scheme]}/`
  const pids = proxy.pids()
  const beforeMs = cpuMs(pids)
  const text = await lab.outside.runOk('wrk', [
    ...['--threads', '1', '--connections', '16', '--duration', `${seconds}s`, '--timeout', '10s'],
    ...['--script', script, '--header', `Host: ${name}`, url],
  ])
  const usedMs = cpuMs(pids) - beforeMs
  const requests = Number(/(\d+) requests in/.exec(text)?.[1])
  // On a busy machine, the TLS handshakes alone can take the whole second.
  if (requests === 0 && seconds === 1) return measure(proxy, load, 5)
  if (!(requests > 0) || /Socket errors|Non-2xx/.test(text)) throw new Error(`${proxy.name}: ${text}`)
  return (usedMs / requests) * 1000
}

function haproxyArgs(lab: Lab, address: string, ports: Proxy['ports'], backendLine: string): string[] {
  const configuration = `global
  log stdout format raw local0
defaults
  mode http
  log global
  ${logFormatOf(lab.host(1))}
  option forwardfor
  timeout connect 5s
  timeout client 60s
  timeout server 60s
frontend web
  bind :${ports.http}
  bind :${ports.https} ssl crt site.pem alpn h2,http/1.1
  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
  use_backend app if { req.hdr(host),field(1,:) -i ${name} }
backend app
  ${backendLine}
  server one ${address}:80
`
  const file = `haproxy-${ports.http}.cfg`
  writeFileSync(join(lab.folder, file), configuration)
  writeFileSync(join(lab.folder, openRetriesFile), '')
  return ['-f', file]
}

function logFormatOf(host: LabHost): string {
  const configuration = readFileSync(join(host.execRoot, 'http/haproxy.cfg'), 'utf8')
  return must(/^\s*(log-format .*)$/m.exec(configuration)?.[1], "skep's proxy has a log format")
}

function traefikArgs(lab: Lab, address: string): string[] {
  const router = { rule: `Host(\`${name}\`)`, service: 'app' }
  const certificate = { certFile: 'site.pem', keyFile: 'site.pem' }
  const configuration = {
    http: {
      routers: {
        plain: { ...router, entryPoints: ['http'] },
        secure: { ...router, entryPoints: ['https'], tls: { options: 'default' } },
      },
      services: { app: { loadBalancer: { servers: [{ url: `http://${address}:80` }] } } },
    },
    tls: { stores: { default: { defaultCertificate: certificate } } },
  }
  // Traefik watches the file's directory, and would wake for each line of a log beside it.
  const routesPath = join(lab.folder, 'traefik/routes.yaml')
  mkdirSync(dirname(routesPath))
  // JSON is YAML too.
  writeFileSync(routesPath, JSON.stringify(configuration))
  return [
    ...['--global.checkNewVersion=false', '--global.sendAnonymousUsage=false', '--accessLog=true'],
    ...['--entryPoints.http.address=:9080', '--entryPoints.https.address=:9443'],
    `--providers.file.filename=${routesPath}`,
  ]
}
