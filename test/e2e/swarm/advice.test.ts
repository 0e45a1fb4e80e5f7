import { strict as assert } from 'node:assert'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinWords, splitWords } from '#base/words.js'
import { allWell, leaderOf } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { converged, nodes, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice, type Terminal } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { waitForFinding, waitForNoFinding } from '../../support/hosts/doctor-findings.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'

/** Nothing listens there, so each lookup in the registry fails at once. */
const image = '127.0.0.1:5000/own:1'
const patiently = { timeoutMs: 90_000, everyMs: 1_000 }

describe('the advice in a swarm with three managers', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  let first: LabHost
  let worker: LabHost

  async function said(host: LabHost, line: string): Promise<string> {
    const { code, stdout, stderr } = await host.trySkep(...splitWords(line))
    assert.equal(code, 0, stdout + stderr)
    return stdout + stderr
  }
  const waitForManagers = (count: number): Promise<unknown> =>
    eventually(
      `${count} managers are reachable`,
      async () => (await nodes(first)).filter(({ manager }) => /^(Leader|Reachable)$/.test(manager)).length === count,
      patiently,
    )
  /** Has a node that was cut off force a new cluster, and returns the finding of the majority's leader. */
  async function split(forced: LabHost): Promise<{ leader: LabHost; finding: string }> {
    forced.cutOff()
    await waitForManagers(2)
    await said(forced, 'swarm init --force-new-cluster')
    forced.heal()
    const leader = await leaderOf(lab, first)
    return { leader, finding: await waitForFinding(leader, /Two swarms claim this node\./) }
  }

  before(async () => {
    lab = await startLab(4)
    first = lab.host(1)
    worker = lab.host(4)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 6)
  })
  after(() => lab?.close())

  it('joins the hosts, and adds a third manager', async () => {
    const printed = await said(first, 'swarm init')
    for (const host of lab.hosts.slice(1)) await followAdvice(host, printed, 'swarm/noun.ts: swarm join --token')
    await eventually('h2 is promoted', () => first.skep('node', 'promote', 'h2'))
    const finding = await waitForFinding(first, /two managers/)
    await followAdvice(first, finding, 'node-faults.ts: node promote', { fill: { NODE: 'h3' } })
    await waitForManagers(3)
    await waitForNoFinding(first, /quorum if/)
  })

  it('runs an image that only a worker has, then a newer build, and then an older one', async () => {
    const load = async (host: LabHost, version: string): Promise<void> => {
      const path = join(lab.folder, 'own.tar')
      const files = { '/version': { content: version } }
      writeFileSync(path, await busyboxArchive([{ name: image, command: ['sleep', '1d'], files }]))
      await host.skep('load', '-q', '-i', path)
    }
    const inShell: Terminal = (words) => {
      const line = words.map((word) => (word === '|' ? word : joinWords([word]))).join(' ')
      const skep = `skep() { ${process.execPath} ${skepProgram} -H unix://${first.socketPath} "$@"; }`
      return first.run('bash', ['-o', 'pipefail', '-c', `${skep}; skep ${line}`])
    }
    const runningVersion = async (): Promise<string> => {
      await converged(first, 'own', 1, 60_000)
      return first.skep('service', 'exec', 'own', 'cat', '/version')
    }
    const update = `service update -q --image ${image} own`
    const flags = '--stop-signal KILL --update-monitor 1ms --constraint node.hostname==h2'
    await load(worker, 'one')
    await followAdvice(
      inShell,
      await said(first, `service create -d --name own ${flags} ${image}`),
      'image-pinner.ts: load',
    )
    await said(first, update)
    assert.equal(await runningVersion(), 'one')

    await load(lab.host(3), 'two')
    await load(first, 'three')
    const kept = await said(first, 'service update -q --label-add a=b own')
    await followAdvice(first, kept, 'image-pinner.ts: service update --image')
    assert.equal(await runningVersion(), 'three')

    await first.skep('rmi', '-f', image)
    await lab.host(2).trySkep('rmi', '-f', image)
    await followAdvice(lab.host(3), await said(first, update), 'image-pinner.ts: tag')
    await said(first, update)
    assert.equal(await runningVersion(), 'two')
    await first.skep('service', 'rm', 'own')
  })

  it("corrects a worker's address for overlay networks, whether no node reaches it or its host has lost it", async () => {
    // From here on, the tests wait for nodes to be missed.
    await said(first, 'swarm update --dispatcher-heartbeat 1s')
    const ip = (command: string): Promise<string> => worker.runOk('ip', command.split(' '))
    const useWrongAddress = (): Promise<string> => said(worker, `swarm join --data-path-addr 10.99.0.4 ${first.ipv4}`)
    for (const command of [
      'link add vpn0 up type veth peer name vpn1',
      'link set vpn1 up',
      'address add 10.99.0.4/24 dev vpn0',
    ])
      await ip(command)
    await useWrongAddress()
    const impaired = await waitForFinding(first, /networks do not work on h4/)
    await waitForFinding(worker, /networks do not work on h4/)
    await followAdvice(worker, impaired, 'data-path-fault.ts: swarm join --data-path-addr', {
      fill: { ADDRESS: worker.ipv4, MANAGER: first.ipv4 },
    })
    await waitForNoFinding(first, /networks do not work/)

    await useWrongAddress()
    await ip('link del vpn0')
    const lost = await waitForFinding(worker, /has lost its address 10\.99\.0\.4/)
    await followAdvice(worker, lost, 'address-findings.ts: swarm join --data-path-addr', {
      fill: { NEW: worker.ipv4, MANAGER: first.ipv4 },
    })
    await waitForNoFinding(first, /has lost its address|networks do not work/)
  })

  it('keeps the swarm of the majority after a forced new cluster', async () => {
    const { leader, finding } = await split(lab.host(3))
    await followAdvice(lab.host(3), finding, 'rival-findings.ts: swarm leave --force')
    await waitForNoFinding(leader, /Two swarms/)
  })

  it('replaces the manager that is gone', async () => {
    const finding = await waitForFinding(first, /loses its quorum if one more manager fails/)
    await followAdvice(first, finding, 'node-faults.ts: node demote')
    await followAdvice(first, finding, 'node-faults.ts: node promote', { fill: { NODE: 'h4' } })
    await waitForManagers(3)
    await waitForNoFinding(first, /quorum if/)
    await eventually('h3 is removed', () => first.skep('node', 'rm', 'h3'), patiently)
    await lab.host(3).stop()
  })

  it('keeps the swarm of the forced manager', async () => {
    const { leader, finding } = await split(worker)
    await followAdvice(leader, finding, 'rival-findings.ts: swarm join')
    await waitForManagers(3)
    await waitForNoFinding(worker, /Two swarms claim (this node\.|h)/)
  })

  it('unlocks a manager after its restart', async () => {
    await allWell(first)
    await first.skep('swarm', 'update', '--autolock')
    const input = await first.skep('swarm', 'unlock-key', '-q')
    // Each manager seals its disk in the background, and a follower may not even have the change yet.
    await eventually('its disk is sealed', () =>
      readFileSync(join(first.dataRoot, 'swarm/raft-key.json'), 'utf8').includes('sealedDataKey'),
    )
    await first.restart()
    const finding = await waitForFinding(first, /locked after its restart/)
    await followAdvice(
      (words) => first.runSkep(['-H', `unix://${first.socketPath}`, ...words], { input }),
      finding,
      'doctor.ts: swarm unlock',
    )
    await waitForManagers(3)
    await waitForNoFinding(first, /locked/)
  })
})
