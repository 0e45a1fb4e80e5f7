import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { httpBackend } from '#daemon/backends/http.js'
import { noAttempts } from '#manager/http/acme/schedule.js'
import { keyFaults } from '#manager/monitoring/problems/key-faults.js'
import { sourceLoop } from '#manager/sources/source-loop.js'
import { authorityFaults } from '#manager/trust/rules/authority-faults.js'
import type { Cluster } from '#model/cluster.js'
import { httpAuthorityId } from '#model/http/http-certificate.js'
import type { Fault } from '#model/monitoring/problem.js'
import { readDated } from '#pki/certificate-dates.js'
import { createHttpRoot } from '#pki/http-authority.js'
import { createRootCa, type SigningCa } from '#pki/root-ca.js'
import { renewRoot, latestPemOf } from '#pki/root-renewal.js'
import { createApiCa } from '#pki/user-certificate.js'
import { followAdvice } from '#test/support/advice.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { FakeGitHost } from '#test/support/sources/fake-git-host.js'
import { runLine } from '../../cli/support/run-line.js'
import { fromAcme } from '../http/fixture.js'
import { member } from '../stacks/fixture.js'

const dayMs = 86_400_000
const yearMs = 365.25 * dayMs

async function authority(days: number): Promise<SigningCa> {
  const { pem, keyPem } = await issueCertificate('corp', undefined, days * dayMs)
  return { certPem: `${pem}\n`, keyPem }
}

/** A leader whose clock shows today, and the command line for it. */
async function startSwarm() {
  const daemon = await startManagerDaemon(1)
  const { manager, host } = daemon
  const { store, clock } = manager
  await manager.setClock(Date.now() - clock.nowMs())
  const folder = mkdtempSync(join(tmpdir(), 'skep-dates-'))
  const cluster = (): Cluster => must(store.view().list('cluster')[0], 'there is a cluster')
  const faults = (): Fault[] => [authorityFaults, keyFaults].flatMap((check) => check(store.view(), clock.nowMs()))
  const change = async (fields: Partial<Cluster>): Promise<void> => {
    await store.update((tx) => tx.update('cluster', { ...cluster(), ...fields }))
    await manager.quiet()
  }
  return {
    ...daemon,
    cluster,
    faults,
    change,
    levels: () => faults().map(({ key, level }) => `${key} ${level}`),
    remedy: () => faults()[0]?.remedy ?? '',
    setRoot: (root: SigningCa) => change({ rootCa: { ...cluster().rootCa, ...root } }),
    /** Some commands wait for the manager's clock. */
    async skep(words: string | string[]) {
      let isOver = false
      const result = runLine(words, { host }).finally(() => (isOver = true))
      while (!isOver) await manager.pass(100)
      return result
    },
    write(name: string, text: string): string {
      writeFileSync(join(folder, name), text)
      return join(folder, name)
    },
    async [Symbol.asyncDispose]() {
      rmSync(folder, { recursive: true })
      await daemon[Symbol.asyncDispose]()
    },
  }
}

describe('the end of a CA', function () {
  this.timeout(60_000)

  it("is a warning and then a problem for a user's root, which can still be replaced after its end", async () => {
    await using swarm = await startSwarm()
    const { manager, skep } = swarm
    const given = await authority(200)
    await swarm.setRoot(given)
    const seen: string[][] = []
    for (const days of [0, 21, 120, 60]) {
      await manager.setClock(days * dayMs)
      seen.push(swarm.levels())
    }
    assert.deepEqual(seen, [[], ['root warning'], ['root problem'], ['root problem']])
    assert.match(
      swarm.faults()[0]?.message ?? '',
      /^The swarm's root CA \(corp\) expired on .*No node can join.*trust its key/,
    )
    assert.equal(swarm.cluster().rootCa.certPem, given.certPem)

    const next = await authority(900)
    await followAdvice(skep, swarm.remedy(), 'root-expiry.ts: swarm ca --rotate --ca-cert --ca-key', {
      fill: { FILE: swarm.write('root.pem', next.certPem), KEY: swarm.write('key.pem', next.keyPem) },
      add: ['--detach'],
    })
    const [link] = readDated(swarm.cluster().rootCa.rotation?.crossSignedPem ?? '')
    assert.equal(link?.notAfterMs, readDated(next.certPem)[0]?.notAfterMs)
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.match(swarm.remedy(), /waits for n1\./)
    await manager.store.update((tx) => tx.remove('node', 'n1'))
    await manager.pass(1_000)
    assert.deepEqual(swarm.levels(), [])
  })

  it('is put off by a renewal with the same key, also if only an external CA has that', async () => {
    await using swarm = await startSwarm()
    const given = await authority(30)
    const external = { protocol: 'cfssl', url: 'https://ca.test/sign', options: {}, caCertPem: given.certPem }
    const { spec, rootCa } = swarm.cluster()
    await swarm.change({ spec: { ...spec, ca: { ...spec.ca, externalCas: [external] } } })
    await swarm.setRoot({ ...given, keyPem: '' })
    const renewed = renewRoot(given, Date.now())
    await followAdvice(swarm.skep, swarm.remedy(), 'authority-faults.ts: swarm ca --rotate --ca-cert', {
      fill: { FILE: swarm.write('root.pem', latestPemOf(renewed)) },
    })
    assert.deepEqual(swarm.levels(), [])
    assert.deepEqual(swarm.cluster().rootCa, { ...rootCa, certPem: renewed })
  })

  it('stays if the root is given twice, with an earlier end, or as an empty file', async () => {
    await using swarm = await startSwarm()
    const given = await authority(30)
    await swarm.setRoot(given)
    const renewed = renewRoot(given, Date.now())
    const rotate = (pem: string) => swarm.skep(`swarm ca --rotate -d --ca-cert ${swarm.write('root.pem', pem)}`)
    assert.equal((await rotate(latestPemOf(renewed))).stderr, '')
    const { rootCa } = swarm.cluster()
    for (const pem of [latestPemOf(renewed), given.certPem])
      assert.match((await rotate(pem)).stderr, /^WARNING: the root and its end stay as they are/)
    assert.match((await rotate('')).stderr, /root.pem is not in PEM format/)
    assert.deepEqual(swarm.cluster().rootCa, rootCa)
  })

  it('is avoided by a move to the root of an external CA, which cacert or --ca-cert names', async () => {
    await using swarm = await startSwarm()
    const [given, next] = [await authority(30), await authority(900)]
    const renewed = renewRoot(given, Date.now())
    await swarm.setRoot({ ...given, certPem: renewed })
    const external = '--external-ca protocol=cfssl,url=https://ca.test/sign'
    const readRoots = (): string[] => swarm.cluster().spec.ca.externalCas.map(({ caCertPem }) => caCertPem)
    assert.match((await swarm.skep(`swarm update ${external},cacert=/nowhere.pem`)).stderr, /^unable to read .nowhere/)
    assert.deepEqual(readRoots(), [])
    await swarm.skep(`swarm update ${external},cacert=${swarm.write('renewed.pem', renewed)}`)
    assert.deepEqual(readRoots(), [renewed])
    const two = swarm.write('two.pem', given.certPem + next.certPem)
    assert.match((await swarm.skep(`swarm update ${external},cacert=${two}`)).stderr, /must be one certificate/)
    await swarm.skep(`swarm ca --rotate -d ${external} --ca-cert ${swarm.write('next.pem', next.certPem)}`)
    const { rotation } = swarm.cluster().rootCa
    assert.deepEqual([readRoots(), rotation?.certPem, rotation?.keyPem], [[next.certPem], next.certPem, ''])
  })

  it('is watched for the ACME server, an issuer and a repository', async () => {
    await using swarm = await startSwarm()
    const { skep, manager, control } = swarm
    const [ending, lasting] = [(await authority(100)).certPem, (await authority(900)).certPem]
    const old = swarm.write('old.pem', ending)
    const fill = { FILE: swarm.write('both.pem', ending + lasting) }

    await skep(`swarm update --acme-directory https://ca.test/directory --acme-ca-cert ${old}`)
    assert.deepEqual(swarm.levels(), ['acme warning'])
    await followAdvice(skep, swarm.remedy(), 'authority-faults.ts: swarm update --acme-ca-cert', { fill })

    swarm.backends.users.checkIssuer = async () => []
    await skep('swarm update --api-port 2378')
    await skep(`issuer add --ca-cert ${old} sso https://sso.test`)
    assert.deepEqual(swarm.levels(), ['issuer/sso warning'])
    await followAdvice(skep, swarm.remedy(), 'authority-faults.ts: issuer update --ca-cert', { fill })

    const git = new FakeGitHost(() => control)
    await using loop = sourceLoop({ ...manager.deps, git })
    loop.start()
    git.push('https://git.test/shop.git', 'c1', () => [member('web', 'web:1')])
    await skep(`stack follow -q --cacert ${old} shop https://git.test/shop.git`)
    assert.deepEqual(swarm.levels(), ['repository warning'])
    await followAdvice(skep, swarm.remedy(), 'authority-faults.ts: stack follow --cacert', { fill })
    assert.deepEqual(swarm.levels(), [])
  })

  it("never comes for skep's own roots, and those who keep an old copy are warned", async () => {
    await using swarm = await startSwarm()
    const { manager, skep } = swarm
    const { store, clock } = manager
    await skep('swarm update --api-port 2378')
    await swarm.setRoot(await createRootCa(clock.nowMs()))
    await swarm.change({ apiCa: await createApiCa(clock.nowMs()) })
    const http = await createHttpRoot({ extraDomains: [], nowMs: clock.nowMs() })
    // The certificate loop of this leader has a signer without cryptography.
    manager.leaveOut('HTTP certificates')
    const issued = { ...fromAcme(clock.nowMs(), 90), source: 'swarm' } as const
    const record = { id: 'app.internal', source: issued.source, issued, unusedSinceMs: 0, isExpiring: false }
    await store.update((tx) => {
      tx.create('httpAuthority', { id: httpAuthorityId, ...http })
      tx.create('httpCertificate', { ...record, ...noAttempts })
    })
    const { joinTokens, digest } = swarm.cluster().rootCa
    const counts = (): number[] =>
      [swarm.cluster().rootCa, swarm.cluster().apiCa, store.view().get('httpAuthority', httpAuthorityId)].map(
        (ca) => readDated(ca?.certPem ?? '').length,
      )
    const startMs = clock.nowMs()
    await manager.setClock(9.9 * yearMs)
    assert.deepEqual(counts(), [1, 1, 1])
    await manager.setClock(0.2 * yearMs)
    assert.deepEqual([counts(), swarm.levels()], [[2, 2, 2], []])
    assert.deepEqual([swarm.cluster().rootCa.joinTokens, swarm.cluster().rootCa.digest], [joinTokens, digest])

    await manager.setClock(9.5 * yearMs)
    const keyOf = (id: string, years: number) => ({
      id: id.repeat(64),
      createdAtMs: startMs + years * yearMs,
      lastUsedAtMs: clock.nowMs(),
    })
    const keys = [keyOf('a', 1), keyOf('b', 11)]
    await store.update((tx) => tx.create('user', { id: 'ada', role: 'admin', stacks: [], keys, invitations: [] }))
    assert.deepEqual(swarm.levels(), ['https warning', `${'a'.repeat(12)} warning`])
    const remedy = swarm.faults()[1]?.remedy ?? ''
    await followAdvice(skep, remedy, 'key-faults.ts: user invite')
    await followAdvice(skep, remedy, 'key-faults.ts: user update --key-rm')
    const membership = { manager: { store } } as never
    const { readRoot } = httpBackend({ control: () => swarm.control, membership }, swarm.backends.http, manager)
    swarm.backends.http.readRoot = readRoot
    const printed = await followAdvice(skep, swarm.remedy(), 'authority-faults.ts: http ca')
    const yearsLeft = readDated(printed).map(({ notAfterMs }) => Math.floor((notAfterMs - clock.nowMs()) / yearMs))
    assert.deepEqual(yearsLeft, [10])
    await manager.setClock(0.39 * yearMs)
    assert.deepEqual(swarm.levels(), ['https problem'])
    await manager.setClock(0.02 * yearMs)
    assert.deepEqual(swarm.levels(), [])
  })
})
