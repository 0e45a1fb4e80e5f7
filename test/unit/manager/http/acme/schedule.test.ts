import { strict as assert } from 'node:assert'
import { seededRng } from '#base/rng.js'
import {
  addFailure,
  afterIssue,
  chargeOrder,
  noAttempts,
  orderAtMs,
  outagePauseMs,
  planRenewal,
  recheckPauseMs,
  refusalPauseMs,
  renewalInfoAtMs,
  type Authority,
} from '#manager/http/acme/schedule.js'
import type { AcmeAccount, HttpCertificate, IssuedCertificate } from '#model/http/http-certificate.js'
import { httpConfig, httpSettingsOf } from '#model/http/http-settings.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const startMs = 1_700_000_000_000
const authorityOf = (acmeStaging: boolean): Authority => ({
  directoryUrl: httpSettingsOf({ http: { ...httpConfig.zero(), acmeStaging } }).acmeDirectoryUrl,
  settingsDigest: String(acmeStaging),
})
const [production, staging] = [authorityOf(false), authorityOf(true)]
const other: Authority = { directoryUrl: 'https://ca.internal/dir', settingsDigest: 'other' }
const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }
const account: AcmeAccount = {
  id: production.directoryUrl,
  meta,
  keyPem: '',
  thumbprint: '',
  url: 'account',
  email: '',
  ordersPaidUntilMs: 0,
  ...noAttempts,
}
const issued: IssuedCertificate = {
  source: 'acme',
  origin: production.directoryUrl,
  chainPem: '',
  keyPem: '',
  notBeforeMs: startMs,
  notAfterMs: startMs + 90 * dayMs,
}
const record = (fields: Partial<HttpCertificate> = {}): HttpCertificate => ({
  id: 'app.example.test',
  meta,
  source: 'acme',
  unusedSinceMs: 0,
  isExpiring: false,
  ...noAttempts,
  ...fields,
})
/** The most times that any period of this length has. */
const mostWithin = (timesMs: number[], periodMs: number): number =>
  Math.max(...timesMs.map((fromMs) => timesMs.filter((ms) => ms >= fromMs && ms <= fromMs + periodMs).length))

describe('the schedule of ACME orders', () => {
  it("spreads 1,000 new names over Let's Encrypt's limit, and lets renewals pass", () => {
    let paying = account
    let nowMs = startMs
    const timesMs = Array.from({ length: 1_000 }, () => {
      nowMs = Math.max(nowMs, orderAtMs(record(), paying, production))
      paying = { ...paying, ordersPaidUntilMs: chargeOrder(paying, production, nowMs) }
      return nowMs - startMs
    })
    assert.deepEqual([timesMs[299], timesMs[300], timesMs[999]], [0, 36_000, 700 * 36_000])
    const renewal = { startMs, endMs: startMs, renewAtMs: startMs, checkAtMs: 0 }
    assert.equal(orderAtMs(record({ issued, renewal }), paying, production), startMs)
    assert.equal(chargeOrder(account, other, nowMs), 0)
  })

  it('lets a name that always fails stay below 5 failures an hour, and in the end at one a day', () => {
    let failing = record()
    const timesMs: number[] = []
    for (let nowMs = startMs; nowMs < startMs + 365 * dayMs; nowMs = orderAtMs(failing, account, production)) {
      timesMs.push(nowMs)
      const failure = { error: 'refused', retryAfterMs: 0, pauseMs: refusalPauseMs }
      failing = { ...failing, ...addFailure(failing, failure, production, nowMs) }
    }
    assert.equal(mostWithin(timesMs, hourMs), 4)
    assert.ok(timesMs.length < 365 + 75)
  })

  it('counts failures during a pause once, keeps the longest Retry-After, and forgets both with other settings', () => {
    const failure = { error: 'away', retryAfterMs: hourMs, pauseMs: outagePauseMs }
    const first = addFailure(noAttempts, failure, production, startMs)
    const second = addFailure(first, { ...failure, retryAfterMs: 0 }, production, startMs + 1)
    assert.deepEqual([second.failures, second.nextAttemptAtMs], [1, startMs + hourMs])
    assert.equal(orderAtMs(record(), { ...account, ...second }, production), startMs + hourMs)
    assert.equal(orderAtMs(record(second), { ...account, ...second }, staging), 0)
  })

  it('repeats a failed check within a minute at first, and never waits long for an authority that is away', () => {
    assert.deepEqual([1, 2, 7, 60, 61].map(recheckPauseMs), [1_000, 2_000, 60_000, 60_000, 300_000])
    assert.deepEqual([1, 2, 5_000].map(outagePauseMs), [2_000, 4_000, 900_000])
  })

  it("orders at once to replace a stand-in or another directory's certificate, else at two thirds of the lifetime", () => {
    assert.equal(orderAtMs(record({ issued: { ...issued, source: 'swarm' } }), account, production), 0)
    assert.equal(orderAtMs(record({ issued, ...afterIssue(issued, production, startMs) }), undefined, other), 0)
    assert.equal(orderAtMs(record({ issued }), account, production), startMs + 60 * dayMs)
  })

  it('keeps a real certificate to its end while it orders test certificates, and replaces those at once', () => {
    assert.equal(orderAtMs(record({ issued }), undefined, staging), issued.notAfterMs)
    assert.equal(orderAtMs(record(), undefined, staging), 0)
    const test = record({ issued: { ...issued, origin: staging.directoryUrl } })
    assert.equal(orderAtMs(test, undefined, staging), startMs + 60 * dayMs)
    assert.equal(orderAtMs(test, undefined, production), 0)
  })

  it('renews at most once an hour if the authority always says "now"', () => {
    const renewal = planRenewal(issued, undefined, { startMs: 0, endMs: 1, retryAfterMs: 1 }, seededRng(1), startMs)
    const renewed = record({ issued, renewal, ...afterIssue(issued, production, startMs) })
    assert.equal(orderAtMs(renewed, account, production), startMs + hourMs)
    assert.equal(renewalInfoAtMs(renewed, account, production, startMs), startMs + 60_000)
    assert.equal(renewalInfoAtMs(renewed, account, production, issued.notAfterMs), Infinity)
  })

  it('chooses a moment in the window once, keeps it without an answer, and leaves time before the end', () => {
    const rng = seededRng(1)
    const info = { startMs: startMs + 40 * dayMs, endMs: startMs + 42 * dayMs, retryAfterMs: 7 * dayMs }
    const plan = planRenewal(issued, undefined, info, rng, startMs)
    assert.ok(plan.renewAtMs > info.startMs && plan.renewAtMs < info.endMs)
    assert.equal(plan.checkAtMs, startMs + dayMs)
    assert.notEqual(planRenewal(issued, undefined, info, rng, startMs).renewAtMs, plan.renewAtMs)
    assert.equal(planRenewal(issued, plan, info, rng, startMs).renewAtMs, plan.renewAtMs)
    assert.deepEqual(planRenewal(issued, plan, undefined, rng, startMs), { ...plan, checkAtMs: startMs + 6 * hourMs })
    const late = { ...info, startMs: issued.notAfterMs, endMs: issued.notAfterMs + dayMs }
    assert.equal(planRenewal(issued, plan, late, rng, startMs).renewAtMs, startMs + 63 * dayMs)
  })
})

describe('the renewal of a certificate whose intermediate ends first', () => {
  it('comes two weeks before that end, and is not repeated for the same chain', async () => {
    const intermediate = await issueCertificate('intermediate', undefined, 40 * dayMs)
    const chainPem = (await issueCertificate('a.test', intermediate)).pem + intermediate.pem
    const orderAtMsOf = (notBeforeMs: number): number =>
      orderAtMs(
        record({ issued: { ...issued, chainPem, notBeforeMs, notAfterMs: notBeforeMs + 90 * dayMs } }),
        account,
        production,
      )
    const nowMs = Date.now()
    const firstMs = orderAtMsOf(nowMs)
    assert.equal(Math.round((firstMs - nowMs) / dayMs), 26)
    assert.equal(orderAtMsOf(firstMs - hourMs), firstMs - hourMs + 60 * dayMs)
  })
})
