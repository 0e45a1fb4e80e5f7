import { strict as assert } from 'node:assert'
import { seededRng, shuffled } from '#base/rng.js'
import type { LabNetwork } from '../../../lab/lab.js'
import { printLogs } from '../../../lab/swarm.js'
import { skipWithoutWallClock } from '../../../lab/wall-clock.js'
import { removeClockFilesAfterSuite } from '../../../support/clocks/clock-files.js'
import { backupToolOrSkip } from '../../../support/data/backup-tools.js'
import {
  applicationImages,
  shopImages,
  skipWithoutApplicationImages,
  upgradingPostgres,
} from '../../../support/images/application-images.js'
import { skipWithoutGitea } from '../../../support/sources/lab-gitea.js'
import { ageSteps } from './age-steps.js'
import { Life } from './life.js'
import { networkSteps } from './network-steps.js'
import { checkRoutes } from './route-judge.js'
import { Servers } from './servers.js'
import { applicationSteps, deployFirst, steps, type StepName } from './steps.js'

/** `wanted` is the names of steps with commas between them, or a seed, which gives an order of all that keep the date. */
function chooseSteps(wanted: string, network: LabNetwork): StepName[] {
  const namesIn = (table: object): StepName[] =>
    (Object.keys(table) as StepName[]).filter((name) => name !== 'vpn-outage' || network === 'vpn')
  if (/^\d+$/.test(wanted)) {
    const rng = seededRng(Number(wanted))
    // The order of the applications' steps is the same on every network.
    const row = shuffled(rng, namesIn(applicationSteps))
    for (const name of namesIn(networkSteps)) row.splice(rng.below(row.length + 1), 0, name)
    return network === 'ordinary' ? [...row, 'total-loss'] : row
  }
  const [chosen, names] = [wanted.split(',') as StepName[], namesIn(steps)]
  assert.ok(
    chosen.every((name) => names.includes(name)),
    `LIFE takes a seed, or some of ${names.join()}`,
  )
  return chosen
}

/**
 * Defines a test for each step, in the suite that calls it. `LIFE` replaces the usual row, and always has all applications.
 * The result has its values once the suite has begun.
 */
export function defineRow(
  suite: Mocha.Suite,
  network: LabNetwork,
  usual: { seed: string } | { shortRow: StepName[] },
): { readonly servers: Servers; readonly life: Life } {
  suite.timeout(900_000)
  // Each step builds on those before it.
  suite.bail(true)
  const wanted = process.env['LIFE']
  const isShort = wanted === undefined && 'shortRow' in usual
  const chosen = chooseSteps(wanted ?? ('seed' in usual ? usual.seed : usual.shortRow.join()), network)
  let servers: Servers
  let life: Life

  before(async function () {
    skipWithoutApplicationImages(this)
    if (!isShort) skipWithoutGitea(this)
    const canAge = chosen.some((name) => name in ageSteps)
    if (canAge) skipWithoutWallClock(this)
    const canBeLost = chosen.includes('total-loss')
    if (canBeLost) backupToolOrSkip(this, 'rclone')
    const [hasSmallDisk, hasFirewall] = [chosen.includes('late-undo'), !chosen.includes('firewall-on')]
    servers = await Servers.create(network, { canAge, canBeLost, hasSmallDisk, hasFirewall })
    life = new Life(servers, isShort)
    const images = isShort ? shopImages : applicationImages
    await servers.start(chosen.includes('undo-major-version') ? [...images, upgradingPostgres] : images)
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(servers.lab, 15)
    for (const { name } of [...life.applications, life.office])
      await servers.laptop.trySkep('stack', 'ps', '--no-trunc', name)
    console.log(`${servers.laptop.transcript.join('\n')}\nTo repeat it: LIFE=${chosen.join()}`)
  })
  after(async () => {
    await life?.stop()
    await servers?.close()
  })
  removeClockFilesAfterSuite()

  it('begins with the Compose files as they are', async () => {
    await deployFirst(life)
    await life.judge()
  })

  for (const [at, name] of chosen.entries())
    it(`runs the right versions with all data after step ${at + 1}, ${name}`, async () => {
      await steps[name](life)
      await life.judge()
    })

  it('has only the admitted ports open, of all that there are', () => life.outsider.ports.check({ isThorough: true }))

  it('finds a planted rule that opens a port which no file publishes', async () => {
    const { first } = servers
    const chain = 'type nat hook prerouting priority -110; iifname "eth0" tcp dport 45432 redirect to 443;'
    await first.runOk('nft', [`table inet planted { chain forgotten { ${chain} }; }`])
    await assert.rejects(life.outsider.ports.check(), { actual: [45_432] })
    await first.runOk('nft', ['delete table inet planted'])
  })

  it('finds a route that lacks the protection of its file', async () => {
    const url = life.shop.browser.origin
    await assert.rejects(checkRoutes(servers, [{ url, login: 'ann:secret' }]), { actual: 200, expected: 401 })
    await assert.rejects(checkRoutes(servers, [{ url, allow: ['192.0.2.0/24'] }]), { actual: 200, expected: 403 })
  })

  return {
    get servers() {
      return servers
    },
    get life() {
      return life
    },
  }
}
