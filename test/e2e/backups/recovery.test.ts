import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseRecoveryFile } from '#model/backups/recovery-file.js'
import type { MomentListJson } from '#model/backups/stack-moment.js'
import { currentRelease } from '#model/release.js'
import { powerCut } from '../../lab/faults.js'
import { builtDaemon, type Outcome } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { skepScript, SshHosts } from '../../lab/ssh-hosts.js'
import { nodes, printLogs } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { backupToolOrSkip, createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { skipWithout } from '../../support/skip.js'

describe('a swarm of two hosts that comes back on a bare one, from its recovery file', function () {
  this.timeout(600_000)
  this.bail(true)
  let lab: Lab
  let ssh: SshHosts
  let packageFlag: string
  let outcome: Outcome
  let lostAtMs: number
  const pathOf = (name: string): string => join(lab.folder, name)
  const recover = (file: string, ...flags: string[]): Promise<Outcome> =>
    lab.outside.run('skep', ['swarm', 'init', '--from', pathOf(file), packageFlag, ...flags, 'ssh://root@host3'], {
      env: ssh.env,
      timeoutMs: 500_000,
    })
  const services = ['shop_web', 'shop_db', 'wiki_app', 'lone']

  async function deploy(
    stack: string,
    parts: Record<string, { deploy: object } & Record<string, unknown>>,
  ): Promise<void> {
    const usual = { image: 'busybox', command: 'httpd -f -h /data', stop_signal: 'KILL' }
    const entries = Object.entries(parts).map(([key, part]) => [
      key,
      { ...usual, ...part, deploy: { ...part.deploy, update_config: { monitor: '1ms' } } },
    ])
    writeFileSync(
      pathOf('stack.json'),
      JSON.stringify({ services: Object.fromEntries(entries), volumes: { data: {} } }),
    )
    await lab
      .host(1)
      .skep('stack', 'deploy', '--detach=false', '--resolve-image=never', '-c', pathOf('stack.json'), stack)
  }

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    if (!existsSync('/usr/bin/apt-get')) skipWithout(this, 'apt-get', 'use Debian or Ubuntu')
    lab = await Lab.create({ hosts: 3 })
    ssh = await SshHosts.create(lab, sshd)
    packageFlag = `--package=${await ssh.makePackage('skep.deb', currentRelease, builtDaemon)}`
    const [manager, worker] = [lab.host(1), lab.host(2)]
    await Promise.all([manager.startDaemon(), worker.startDaemon(), createCheapRepository(pathOf('repository'))])
    writeFileSync(pathOf('image.tar'), await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    await manager.skep('load', '-q', '-i', pathOf('image.tar'))
    await manager.skep('swarm', 'init')
    await worker.skep(
      'swarm',
      'join',
      '--token',
      await manager.skep('swarm', 'join-token', '-q', 'worker'),
      manager.ipv4,
    )
    await manager.skep('node', 'update', '--label-add', 'disk=ssd', 'h1')
    for (const name of ['db', 'lone']) mkdirSync(pathOf(`srv/${name}`), { recursive: true })
    const on = (constraint: string, replicas = 1): object => ({ replicas, placement: { constraints: [constraint] } })
    await deploy('shop', {
      web: { volumes: ['data:/data'], ports: ['8080:80'], deploy: on('node.hostname==h1', 2) },
      db: { volumes: [`${pathOf('srv/db')}:/data`], deploy: on('node.hostname==h2') },
    })
    await deploy('wiki', { app: { volumes: ['data:/data'], deploy: on('node.labels.disk==ssd') } })
    const mounts = [`--mount=type=bind,src=${pathOf('srv/lone')},dst=/data`, '--mount=src=extra,dst=/extra']
    await manager.skep(
      'service',
      'create',
      '-q',
      '--name=lone',
      '--no-resolve-image',
      '--constraint=node.hostname==h2',
      ...mounts,
      'busybox',
      'sleep',
      '1d',
    )
    for (const name of services)
      await manager.skep('service', 'exec', name, 'sh', '-c', `echo ${name} >/data/index.html`)
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    await manager.skep(
      'backup',
      'setup',
      pathOf('repository'),
      '--credentials-file',
      pathOf('credentials'),
      '--recovery-file',
      pathOf('recovery'),
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  it('shows its plan on the bare host, and creates no swarm for that', async () => {
    const { code, stdout, stderr } = await recover('recovery', '--plan')
    assert.match(stdout, /^services outside stacks\n.*\nshop\n {2}data {3}backup of .*\n[^]*^wiki\n/m, stdout + stderr)
    assert.equal(code, 0)
    assert.equal(await lab.host(3).skep('info', '--format={{.Swarm.LocalNodeState}}'), 'inactive')
  })

  it('is refused while the original lives, and with a wrong key or password', async () => {
    const { code, stderr } = await recover('recovery')
    assert.match(stderr, /the original swarm still runs/)
    assert.equal(code, 1)
    const text = readFileSync(pathOf('recovery'), 'utf8')
    for (const [wrong, expected] of [
      [text.replace(parseRecoveryFile(text).key, Buffer.alloc(32).toString('base64')), /key/i],
      [text.replace('correct horse', 'wrong horse'), /password/i],
    ] as const) {
      writeFileSync(pathOf('wrong'), wrong)
      const refusal = await lab.host(3).trySkep('swarm', 'init', '--from', pathOf('wrong'))
      assert.match(refusal.stderr, expected)
      assert.doesNotMatch(refusal.stderr, /horse/)
    }
    assert.equal(await lab.host(3).skep('info', '--format={{.Swarm.LocalNodeState}}'), 'inactive')
  })

  it('goes on without its command, through a killed daemon, and from a repository that has moved', async () => {
    const host = lab.host(3)
    renameSync(pathOf('repository'), pathOf('moved'))
    writeFileSync(
      pathOf('recovery'),
      readFileSync(pathOf('recovery'), 'utf8').replace(pathOf('repository'), pathOf('moved')),
    )
    const paused = await recover('recovery', '--force-new-cluster', '--availability=pause')
    assert.equal(paused.code, 0, paused.stderr)
    await Promise.all([1, 2].map((n) => powerCut(lab, lab.host(n))))
    lostAtMs = Date.now()
    rmSync(pathOf('srv'), { recursive: true })
    await followAdvice(host, paused.stdout, 'swarm/recover.ts: node update --availability')
    await eventually('the restore has begun', () => existsSync(pathOf('srv')), { timeoutMs: 120_000 })
    await host.kill9()
    await host.startDaemon()
    outcome = await recover('recovery')
    assert.match(
      outcome.stdout,
      /^shop\n {2}site {3}port 8080\/tcp answers\n {2}data {3}backup of .* old$/m,
      outcome.stdout + outcome.stderr,
    )
    for (const name of ['shop_web', 'shop_db', 'lone'])
      assert.equal(await host.skep('service', 'exec', name, 'cat', '/data/index.html'), name)
    assert.doesNotMatch(outcome.stdout, /already has files/)
  })

  it('says which stack does not fit, and brings that back once the host has the label', async () => {
    const host = lab.host(3)
    assert.match(outcome.stdout, /^wiki \(NOT RUNNING\)\n[^]*node\.labels\.disk/m)
    assert.equal(outcome.code, 1)
    await host.skep('node', 'update', '--label-add', 'disk=ssd', 'h3')
    assert.match(
      await followAdvice(host, outcome.stdout, 'rules/recovery.ts: restore'),
      /backup on request +repository/,
    )
    await host.skep('restore', 'wiki', '--at', '0s', '--yes')
    assert.equal(await host.skep('service', 'exec', 'wiki_app', 'cat', '/data/index.html'), 'wiki_app')
    assert.match(await host.skep('swarm', 'init', '--from', pathOf('recovery')), /The swarm is back/)
  })

  it('backs up unasked, and has logged nothing of the recovery file', async () => {
    const host = lab.host(3)
    await eventually('the new swarm has a backup', async () => {
      const { Moments } = await host.getJson<MomentListJson>('/skep/v1/stacks/shop/moments')
      return Moments.some(({ Kind, Time }) => Kind === 'backup' && Date.parse(Time) > lostAtMs)
    })
    await followAdvice(host, outcome.stdout, 'recovery-text.ts: swarm resume')
    await host.skep('backup', 'now')
    // It exits with 1, because the entries of the lost hosts are missing.
    const { stdout: audit } = await host.trySkep('audit')
    assert.match(audit, /swarm recover/)
    const { key } = parseRecoveryFile(readFileSync(pathOf('recovery'), 'utf8'))
    const texts = [readFileSync(host.logPath, 'utf8'), audit, ssh.commands, outcome.stdout].join()
    assert.ok(!texts.includes(key) && !texts.includes('horse'))
  })

  it('has named the worker that may have newer data, which "node add" brings back as the same node', async () => {
    assert.match(outcome.stdout, /^ {2}note {3}If h2 still exists, it may have newer data of \S+srv\/db\./m)
    ssh.write(lab.host(2), { 'usr/bin/skep': skepScript })
    await lab.host(2).startDaemon()
    const added = await lab.outside.run('skep', ['node', 'add', packageFlag, 'ssh://root@host2'], {
      env: ssh.env,
      timeoutMs: 500_000,
    })
    assert.equal(added.code, 0, added.stdout + added.stderr)
    const states = (await nodes(lab.host(3))).map(({ hostname, status }) => `${hostname} ${status}`)
    assert.deepEqual(states, ['h1 Down', 'h2 Ready', 'h3 Ready'])
  })
})
