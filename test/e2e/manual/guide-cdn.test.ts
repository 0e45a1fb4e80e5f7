import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { issueCertificate, type Issued } from '../../support/http/issue-certificate.js'
import { LabCdn } from '../../support/http/lab-cdn.js'
import { Pebble } from '../../support/http/pebble.js'
import { startWithPublicImages } from '../../support/images/public-images.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { NameServer } from '../../support/networks/name-server.js'
import { Unbound } from '../../support/networks/unbound.js'
import { skipWithout } from '../../support/skip.js'

const guide = 'docs/guides/cdn.md'
const stuckNames = ['path.test', 'lax.test', 'own.test']
const slowly = { timeoutMs: 120_000, everyMs: 1_000 }

describe('the guide for a CDN, with nginx as the CDN and pebble as the authority', function () {
  this.timeout(600_000)
  const names = new NameServer((name) => [name.startsWith('skep-ns.') ? host.ipv4 : pages.lab.outside.ipv4])
  const parts: AsyncDisposable[] = []
  let pages: PageLab
  let host: LabHost
  let cdn: LabCdn
  let pebble: Pebble
  let originRoot: Issued

  const addRoutes = (...routes: string[]): Promise<string> =>
    host.skep('service', 'update', '-d', ...routes.flatMap((route) => ['--http-add', route]), 'shop_web')
  const visit = (name: string): Promise<string> =>
    host.runOk('curl', ['-fsSL', '--max-redirs', '5', '--noproxy', '*', '--cacert', cdn.rootPath, `https://${name}/`])
  const waitForSite = (name: string): Promise<boolean> =>
    eventually(`${name} answers`, async () => (await visit(name)).includes('nginx'), slowly)
  const waitForOutput = (command: string, pattern: RegExp): Promise<boolean> =>
    eventually(
      `"${command}" prints ${pattern}`,
      async () => assert.match((await host.trySkep(...command.split(' '))).stdout, pattern) ?? true,
      slowly,
    )

  before(async function () {
    if (!existsSync('/usr/sbin/unbound')) skipWithout(this, 'unbound', 'run scripts/setup.sh --long')
    pages = await PageLab.create({ hosts: 1 })
    const { lab } = pages
    host = lab.host(1)
    names.records = [{ type: 'NS', name: 'test', data: 'ns.test' }]
    await names.serveDaemons(lab.hosts)
    await startWithPublicImages(lab, readFileSync(join(repositoryRoot, guide), 'utf8'))
    const delegation = ['_acme-challenge.wild.test. NS skep-ns.wild.test.', `skep-ns.wild.test. A ${host.ipv4}`]
    const records = [...stuckNames.map((name) => `${name}. A ${lab.outside.ipv4}`), ...delegation]
    parts.push(await Unbound.serveRoot(lab.outside, lab.folder, records))
    parts.push(await Unbound.resolve(lab.outside, lab.folder))
    parts.push((pebble = await Pebble.start({ host: lab.outside, nameServer: '127.0.0.1:53' })))
    originRoot = await issueCertificate('origin root')
    const roots = `${originRoot.pem}\n${readFileSync(await pebble.saveIssuingRoot(), 'utf8')}`
    const served = ['www.cloudflare.com', 'shop.example.com', 'wiki.example.com', 'app.wild.test', ...stuckNames]
    parts.push((cdn = await LabCdn.start(lab, served, roots)))
    await host.skep('swarm', 'init', ...pebble.swarmFlags)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
  })
  after(async () => {
    for (const part of parts) await part[Symbol.asyncDispose]()
    names[Symbol.dispose]()
    await pages?.lab.close()
  })

  it(`prints what ${guide} shows`, async () => {
    const home = join(host.folder, 'home')
    const project = join(pages.lab.folder, 'root/home')
    const { pem, keyPem } = await issueCertificate('shop.example.com', originRoot, 90 * 86_400_000)
    const files = {
      'origin.pem': pem,
      'origin.key': keyPem,
      'origin-root.pem': originRoot.pem,
      'token.txt': 'token',
    }
    mkdirSync(home, { recursive: true })
    writeFileSync(join(home, '.curlrc'), `cacert = "${cdn.rootPath}"\nnoproxy = "*"\n`)
    for (const [name, text] of Object.entries(files)) writeFileSync(join(project, name), `${text}\n`)
    cdn.choose('wiki.example.com', 'tunnel')
    await pages.follow(guide, project)
  })

  it('has doctor and the trace tell a working site from a redirect loop', async () => {
    await addRoutes('shop.example.com=80 cert=shop_tls')
    await waitForSite('shop.example.com')
    await waitForOutput('doctor', /ok +routes +proxies, names and certificates work/)
    cdn.choose('shop.example.com', 'flexible')
    await assert.rejects(visit('shop.example.com'), /redirects followed/)
    await waitForOutput('doctor', /WARNING +name +shop.example.com .*redirect loop/)
    const { code, stdout } = await host.trySkep('network', 'trace', 'https://shop.example.com')
    assert.equal(code, 1)
    const [, peer = ''] = /redirect loop.*\n.*add (\S+),/.exec(stdout) ?? assert.fail(stdout)
    await host.skep('swarm', 'update', '--http-trusted-proxy', `127.0.0.1,${peer}`)
    await waitForSite('shop.example.com')
    await host.skep('network', 'trace', 'https://shop.example.com')
  })

  it('names the ways to a first certificate behind a strict CDN, and each of them works', async () => {
    await addRoutes(...stuckNames.map((name) => `${name}=80 trusted-proxy-only`))
    for (const name of stuckNames)
      await waitForOutput('http ls', new RegExp(`${name} is behind a CDN or proxy that wants a valid certificate`))
    await assert.rejects(visit('path.test'), /526/)
    assert.equal(pebble.orderCount, 0)

    cdn.choose('path.test', 'challenge-by-http')
    cdn.choose('lax.test', 'unverified')
    const { pem, keyPem } = await issueCertificate('own.test', originRoot, 90 * 86_400_000)
    const file = join(host.folder, 'own.pem')
    writeFileSync(file, [pem, originRoot.pem, keyPem].join('\n'))
    await host.skep('secret', 'create', 'own_cert', file)
    await addRoutes('own.test=80 cert=own_cert', '*.wild.test=80')
    await waitForOutput('http ls', /lax.test .* acme +\d{4}-/)
    cdn.undo('lax.test', 'unverified')
    for (const name of [...stuckNames, 'app.wild.test']) await waitForSite(name)
    await waitForOutput('doctor', /ok +routes +proxies, names and certificates work/)
  })
})
