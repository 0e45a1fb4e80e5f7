import { strict as assert } from 'node:assert'
import { concludeRehearsal } from '#cli/commands/deploy/rehearsal-result.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { Site } from '#model/monitoring/site.js'
import { encodeStackVerdict, toFindings } from '#model/stacks/proof.js'

const site = (Address: string, Status: number): Site => ({
  Kind: 'route',
  Address,
  Service: 'try_web',
  IsSealed: true,
  State: Status < 500 ? 'answers' : 'fails',
  Status,
  Detail: `status ${Status}`,
})
const ofSite: Failure = { kind: 'site-fails', service: 'web', name: 'sealed route a.test', detail: 'status 500' }
const failedWith = (sites: Site[], failure = ofSite) =>
  encodeStackVerdict({ outcome: 'failed', message: '', failure, findings: toFindings(sites) })

describe('the result of a rehearsal', () => {
  const before = [site('a.test', 500), site('b.test', 200)]

  it('excuses a site that the present version fails alike, and does not say that it has worked', () => {
    const text = concludeRehearsal(failedWith(before), before).join('\n')
    assert.match(text, /^The rehearsal has not tested sealed route a\.test\.\n.*started, but web does not answer/)
    assert.doesNotMatch(text, /has worked/)
  })

  it('fails by another site, by another error, and by a service', () => {
    const conclude =
      (...verdict: Parameters<typeof failedWith>) =>
      () =>
        concludeRehearsal(failedWith(...verdict), before)
    assert.throws(conclude([site('a.test', 500), site('b.test', 500)]), /b\.test \(status 500\)/)
    assert.throws(conclude([site('a.test', 502)]), /a\.test \(status 502\)/)
    assert.throws(conclude(before, { kind: 'exited', service: 'worker', exitCode: 3 }), /worker exited with code 3/)
  })
})
