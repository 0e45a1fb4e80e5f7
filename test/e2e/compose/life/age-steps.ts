/** Steps that set the hosts' clocks forward. They need servers that were created with `canAge`. */
import { strict as assert } from 'node:assert'
import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../../lab/faults.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { dayMs } from '../../../lab/wall-clock.js'
import { followAdvice } from '../../../support/advice.js'
import { eventually } from '../../../support/eventually.js'
import type { Life } from './life.js'
import { awaitReturnAfter } from './outage.js'
import type { Servers } from './servers.js'

export const ageSteps = {
  'thirteen-months': runThirteenMonths,
  'off-60-days': awaitReturnAfter((life) => switchOff(life, 60, () => allWell(life.servers.first, 90_000))),
  'off-400-days': awaitReturnAfter((life) => switchOff(life, 400, () => readmitWorker(life.servers))),
} satisfies Record<string, (life: Life) => Promise<void>>

/** A route's certificate is renewed 30 days before its end, so it outlasts each jump. */
const jumpDays = 22

/** No daemon restarts, and no request may fail. */
async function runThirteenMonths({ servers, shop }: Life): Promise<void> {
  await servers.addSecondHost()
  for (let day = 0; day < 396; day += jumpDays) {
    await servers.passDaysWhileRunning(jumpDays)
    const nextJumpEndMs = servers.first.wallClock.nowMs() + (jumpDays + 1) * dayMs
    const areRenewed = async (): Promise<boolean> => {
      using browser = servers.openBrowser(shop.browser.origin)
      await browser.expect(200, '/')
      // The manual says that a host may be off for 87 days at any time.
      const nodesLast = servers.hosts.every((host) => readNodeEndMs(host) > host.wallClock.nowMs() + 87 * dayMs)
      return nodesLast && Date.parse(browser.certificate?.validTo ?? '') > nextJumpEndMs
    }
    await eventually(`the certificates are renewed on day ${day + jumpDays}`, areRenewed, {
      timeoutMs: 60_000,
      everyMs: 1_000,
    })
  }
}

function readNodeEndMs({ dataRoot }: LabHost): number {
  return Date.parse(new X509Certificate(readFileSync(join(dataRoot, 'swarm/certificates/swarm-node.crt'))).validTo)
}

/** Each host must come back with its id and its labels. */
async function switchOff(life: Life, days: number, bringBack: () => Promise<void>): Promise<void> {
  const { servers } = life
  await servers.addSecondHost()
  const names = servers.hosts.map(({ name }) => name)
  for (const name of names) await servers.laptop.skep('node', 'update', '--label-add', `off=${days}`, name)
  const readNodes = (): Promise<string> =>
    servers.first.skep('node', 'inspect', '--format', '{{.ID}} {{json .Spec}}', ...names)
  const before = await readNodes()
  await servers.switchOff(days)
  await bringBack()
  assert.equal(await readNodes(), before)
  const failures = await Promise.all(life.applications.map((one) => life.trafficOf(one).takeFailures()))
  assert.notDeepEqual(failures.flat(), [], 'no visitor has noticed that the hosts were off')
}

/** The only manager returns by itself at any age. The worker is past its grace, so it needs the command that doctor names. */
async function readmitWorker({ first }: Servers): Promise<void> {
  const findAdvice = async (): Promise<string | undefined> => {
    const { stdout } = await first.trySkep('doctor')
    return stdout.includes('--readmit') ? stdout : undefined
  }
  const report = await eventually('doctor says how to let the worker in', findAdvice, {
    timeoutMs: 120_000,
    everyMs: 3_000,
  })
  await followAdvice(first, report, 'expiry-faults.ts: swarm ca --readmit')
  await allWell(first, 90_000)
}
