import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ProblemsJson } from '#model/monitoring/problem-json.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { startLabRegistry, type LabRegistry } from '../../support/registries/lab-registry.js'
import { LabForge, quickService } from '../../support/sources/lab-forge.js'

const patiently = { timeoutMs: 150_000, everyMs: 1_000 }

describe('a row of commits, digests, a rollback and a killed leader', function () {
  this.timeout(600_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  let forge: LabForge
  let registry: LabRegistry
  let flags: string[]
  let image: string
  const names = new Map<string | undefined, string>()

  function write(name: string, content: string | Buffer): string {
    writeFileSync(join(lab.folder, name), content)
    return join(lab.folder, name)
  }

  /** Returns the image with its digest. `debianPackage` is what a scan finds in it. */
  async function pushImage(command: string[], debianPackage = 'sound'): Promise<string> {
    const files = {
      '/etc/os-release': { content: 'ID=debian\nVERSION_ID="12"\n' },
      '/var/lib/dpkg/status': { content: `Package: ${debianPackage}\nVersion: 1\n` },
    }
    const archive = await busyboxArchive([{ name: image, command, files, stopSignal: 'SIGKILL' }])
    await host.skep('load', '-i', write('image.tar', archive))
    const digest = /digest: (sha256:\w+)/.exec(await host.skep('push', image))?.[1] ?? assert.fail('no digest')
    await host.skep('rmi', '-f', image)
    return `${image}@${digest}`
  }

  /** The file says nothing about failures. */
  async function pushCommit(name: string, workerCommand = ['sleep', '1000']): Promise<void> {
    const common = { environment: { COMMIT: name }, deploy: { update_config: { monitor: '3s' } } }
    const web = { image, 'x-follow': 'deploy @every 1m', labels: { 'skep.vulnerability-limit': 'high' }, ...common }
    const worker = quickService({ ...common, command: workerCommand })
    names.set(await forge.push('team', { 'compose.yaml': { services: { web, worker } } }), name)
  }

  const sync = (): Promise<string> => host.skep('stack', 'sync', '--detach', 'shop')
  /** The end of a hold has the registry asked at once, which spares the test a minute. */
  async function hurry(): Promise<void> {
    await host.skep('stack', 'hold', '--reason', 'a moment', 'shop')
    await host.skep('stack', 'resume', 'shop')
  }
  const readHistory = async (): Promise<string[]> =>
    (await host.getJson<StackJson>('/skep/v1/stacks/shop')).Revisions.map(
      ({ Actor, Commit, Outcome }) => `${Actor.Name ?? 'admin'} ${names.get(Commit)} ${Outcome}`,
    )
  const history: string[] = []
  /** Waits until the history has grown by exactly these revisions. */
  async function expectRevisions(...added: string[]): Promise<void> {
    history.push(...added)
    const isDone = async (): Promise<boolean> => {
      assert.equal((await readHistory()).join(', '), history.join(', '))
      return true
    }
    await eventually(`the history ends with ${added.join(', ')}`, isDone, patiently)
  }
  async function expectRunning(commit: string, webImage: string): Promise<void> {
    const format = '{{.Spec.TaskTemplate.ContainerSpec.Env}} {{.Spec.TaskTemplate.ContainerSpec.Image}}'
    const [web, worker] = (await host.skep('service', 'inspect', '-f', format, 'shop_web', 'shop_worker')).split('\n')
    assert.deepEqual([web, worker?.split(' ')[0]], [`[COMMIT=${commit}] ${webImage}`, `[COMMIT=${commit}]`])
    for (const service of ['shop_web', 'shop_worker']) await converged(host, service, 1, patiently.timeoutMs)
  }
  const waitForProblem = (pattern: RegExp): Promise<unknown> =>
    eventually(
      `a problem matches ${pattern}`,
      async () =>
        (await host.getJson<ProblemsJson>('/skep/v1/problems')).Problems.some(({ Message }) => pattern.test(Message)),
      patiently,
    )

  before(async () => {
    lab = await Lab.create({ hosts: 1 })
    registry = await startLabRegistry(lab.outside, join(lab.folder, 'registry'))
    forge = await LabForge.start(lab.outside)
    image = `${registry.address}/web:stable`
    const affected = {
      package: { ecosystem: 'Debian:12', name: 'leaky' },
      ranges: [{ type: 'ECOSYSTEM', events: [{ introduced: '0' }] }],
      ecosystem_specific: { urgency: 'high' },
    }
    const advisory = JSON.stringify({ id: 'CVE-2026-1', modified: '2026-01-02T00:00:00Z', affected: [affected] })
    flags = ['--insecure-registry', registry.address, '--vulnerability-database', write('advisories.json', advisory)]
    const archive = write('busybox.tar', await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    host = lab.host(1)
    await host.startDaemon(flags)
    await host.skep('load', '-i', archive)
    await host.skep('swarm', 'init')
    await host.skep('stack', 'grant', 'shop', '--image=busybox')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 30)
  })
  after(async () => {
    forge?.[Symbol.dispose]()
    registry?.stop()
    await lab?.close()
  })

  it('ends at the newest change that worked and was not held, and deploys none twice', async () => {
    const first = await pushImage(['sleep', '1000'])
    await pushCommit('c1')
    const { code, stdout, stderr } = await forge.follow(host, 'shop', 'team')
    assert.equal(code, 0, stdout + stderr)
    await expectRevisions('git c1 completed')

    await pushCommit('c2', ['false'])
    await sync()
    await eventually('c2 is applied', async () => (await readHistory()).length > 1, { ...patiently, everyMs: 200 })
    await host.kill9()
    await host.startDaemon(flags)
    await expectRevisions('git c2 failed', 'rollback c1 completed')
    await expectRunning('c1', first)
    await waitForProblem(/Commit \w+ \(.+\) of stack shop was rolled back/)

    await pushImage(['sleep', '1500'], 'leaky')
    await hurry()
    await waitForProblem(/new image .* of shop_web is not deployed.*it has vulnerabilities \(1 high\)/)
    const second = await pushImage(['sleep', '2000'])
    await hurry()
    await expectRevisions('image c1 completed')
    await pushImage(['false'])
    await hurry()
    await expectRevisions('image c1 failed', 'rollback c1 completed')

    await pushCommit('c3')
    await sync()
    await expectRevisions('git c3 completed')
    await host.skep('stack', 'rollback', '--yes', '--detach', 'shop')
    await expectRevisions('admin c1 completed')
    await pushCommit('c4')
    await sync()
    await waitForProblem(/Commit \w+ \(.+\) of stack shop waits, because the stack is held/)
    await expectRunning('c1', second)
    await host.skep('stack', 'resume', 'shop')
    await expectRevisions('git c4 completed')
    await expectRunning('c4', second)
  })
})
