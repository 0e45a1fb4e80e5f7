import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, createRoutedService, waitForRoute } from '../../support/http/http-lab.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'

/** Of the password "secret". */
const hash = '$2y$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a'

describe('certificates and passwords of HTTP routes', function () {
  this.timeout(120_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let caFile: string
  /** Parts of keys and hashes, which no disk may have in the clear. */
  const confidential = [hash]

  const writeFile = (name: string, text: string): string => {
    const path = join(lab.outside.folder, name)
    writeFileSync(path, text)
    return path
  }
  /** The files of a new root and of a secret for the name, as an editor on Windows saves it. */
  const issueOwn = async (name: string): Promise<{ rootFile: string; secretFile: string }> => {
    const root = await issueCertificate('root')
    const { pem, keyPem } = await issueCertificate(name, root)
    confidential.push(keyPem.split('\n')[2] ?? '')
    const secretFile = writeFile('own.pem', `\ufeff${keyPem}${pem}`.replaceAll('\n', '\r\n'))
    return { rootFile: writeFile('own-root.pem', root.pem), secretFile }
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it("serves private names, wildcards and addresses under the swarm's root", async () => {
    assert.match((await manager.trySkep('http', 'ca')).stderr, /with the first HTTP route/)
    await createRoutedService(manager, 'web', `web.localhost=80, *.web.internal=80, ${worker.ipv4}=80`, 'web:1')
    const root = await manager.skep('http', 'ca')
    assert.notEqual(root.trim(), (await manager.skep('swarm', 'ca')).trim())
    caFile = writeFile('root.pem', root)
    for (const name of ['web.localhost', 'a.web.internal', worker.ipv4])
      await waitForRoute(lab, worker, `https://${name}/`, { caFile })
    assert.equal((await askProxy(lab, worker, 'https://unknown.internal/')).status, 404)
  })

  it('serves each version of an own certificate and of the users, without a new task', async () => {
    const tasks = await manager.skep('service', 'ps', '-q', 'web')
    const first = await issueOwn('shop.localhost')
    await manager.skep('secret', 'create', 'own', first.secretFile)
    await manager.skep('secret', 'create', 'staff', writeFile('staff', `\ufeffann:${hash}\r\n`))
    await manager.skep('service', 'update', '-d', '--http-add', 'shop.localhost=80 cert=own basic-auth=staff', 'web')
    const url = 'https://shop.localhost/'
    const as = (user: string) => ({ caFile: first.rootFile, curlArgs: ['--user', `${user}:secret`] })
    await waitForRoute(lab, worker, url, as('ann'))
    assert.equal((await askProxy(lab, worker, url, as('bob'))).status, 401)
    await manager.skep('secret', 'update', 'own', (await issueOwn('shop.localhost')).secretFile)
    await manager.skep('secret', 'update', 'staff', writeFile('staff', `bob:${hash}`))
    await waitForRoute(lab, worker, url, as('bob'))
    assert.equal((await askProxy(lab, worker, url, as('ann'))).status, 401)
    assert.equal(await manager.skep('service', 'ps', '-q', 'web'), tasks)
  })

  it('shows them in the list, the trace, the metrics and the events', async () => {
    const list = await manager.skep('http', 'ls', '--format', '{{.Name}} {{.Tasks}} {{.Certificate}} {{.State}}')
    assert.match(list, /^shop.localhost 1\/1 secret valid\nweb.localhost 1\/1 swarm valid$/m)
    await waitForRoute(lab, manager, 'https://web.localhost/', { caFile })
    const trace = await manager.skep('network', 'trace', 'web.localhost')
    assert.match(trace, /ok +port +127.0.0.1 port 443 is the swarm's proxy\n[^]*ok +answer +HEAD \/ .*200/)
    assert.match((await manager.trySkep('doctor')).stdout, /ok +routes +proxies, names and certificates work/)
    assert.match(
      (await manager.api('GET', '/metrics')).body,
      /certificate_failed{name="shop.localhost",source="secret"} 0/,
    )
    const events = await manager.skep('events', '--since', '1', '--until', '0s', '--filter', 'event=certificate')
    assert.equal(events.match(/shop.localhost .*result=issued/g)?.length, 2)
    assert.match((await worker.trySkep('http', 'ls')).stderr, /not a swarm manager/)
  })

  it('keeps keys and hashes off the disks, and has them again after a restart', async () => {
    const folder = join(worker.execRoot, 'http', 'certificates')
    for (const name of readdirSync(folder))
      confidential.push(/PRIVATE KEY-----\n.*\n(.*)/.exec(readFileSync(join(folder, name), 'utf8'))?.[1] ?? '')
    const root = await manager.skep('http', 'ca')
    await manager.restart()
    assert.equal(await eventually('the manager answers', () => manager.skep('http', 'ca')), root)
    const patterns = confidential.flatMap((text) => ['-e', text])
    // -xdev leaves out the mounts of containers and of the proxy.
    const search = async (...paths: string[]): Promise<string> =>
      (await worker.run('find', [...paths, '-xdev', '-type', 'f', '-exec', 'grep', '-lF', ...patterns, '{}', '+']))
        .stdout
    assert.notEqual(await search(folder), '')
    for (const { dataRoot, execRoot, logPath } of lab.hosts) assert.equal(await search(dataRoot, execRoot, logPath), '')
  })
})
