import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  apiCertificateFindings,
  clockFindings,
  nodeCertificateFindings,
  registryCertificateFindings,
} from '#daemon/doctor/certificate-findings.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { describeDay } from '#model/monitoring/expiry.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'

const dayMs = 86_400_000
const nowMs = Date.now()
const show = (findings: readonly Finding[]): string =>
  findings.map(({ Level, Code = '-', Message }) => `${Level} ${Code} ${Message}`).join('\n')

/** A certificate of 400 days with its intermediate, and their root. */
async function chainOf(rootDays: number, intermediateDays: number): Promise<{ cert: string; root: string }> {
  const root = await issueCertificate('corp', undefined, rootDays * dayMs)
  const intermediate = await issueCertificate('middle', root, intermediateDays * dayMs, [], true)
  const leaf = await issueCertificate('h1', intermediate, 400 * dayMs)
  return { cert: `${leaf.pem}\n${intermediate.pem}`, root: root.pem }
}

describe("doctor's findings on certificates", () => {
  it("call a node's certificate valid only as long as its whole chain", async () => {
    const judge = async (rootDays: number, intermediateDays: number): Promise<string> => {
      const { cert, root } = await chainOf(rootDays, intermediateDays)
      return show(nodeCertificateFindings(cert, root, nowMs, ''))
    }
    assert.equal(
      await judge(300, 900),
      `ok - this node's certificate is valid until ${describeDay(Date.now() + 300 * dayMs)}`,
    )
    assert.match(await judge(100, 900), /^warning authority-expiring The swarm's root CA \(corp\) expires on .*$/)
    assert.match(
      await judge(900, 30),
      /^problem host-certificate-late .* depends on the CA middle, which expires on .*$/,
    )
  })

  it("cover the intermediate of the daemon's TLS port, and the CA of its clients", async () => {
    const { cert, root } = await chainOf(30, 100)
    const findings = apiCertificateFindings(
      { tlscert: '/c.pem', tlscacert: '/ca.pem' },
      { cert, clientCa: root },
      nowMs,
    )
    assert.match(show(findings), /^warning .*\/c.pem depends on the CA middle.*\nproblem .*clients in \/ca.pem expires/)
  })

  it('cover the files for registries, and send no alert for those that expired long ago', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-certs-'))
    try {
      const { cert, root } = await chainOf(30, 900)
      mkdirSync(join(folder, 'r.test'))
      writeFileSync(join(folder, 'r.test/ca.crt'), root)
      writeFileSync(join(folder, 'r.test/client.cert'), cert)
      const judge = async (days: number): Promise<string> =>
        show(await registryCertificateFindings([folder, join(folder, 'none')], nowMs + days * dayMs))
      assert.match(
        await judge(0),
        /^problem host-certificate-late The CA certificate for the registry in .* expires on .*$/,
      )
      assert.match(await judge(395), /^warning .* expired on .*\nproblem .*The client certificate in .* expires on/)
      writeFileSync(join(folder, 'r.test/next.crt'), (await chainOf(900, 900)).root)
      assert.equal(await judge(0), '')
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('name a clock that has fallen back by years', () => {
    assert.match(show(clockFindings(0)), /^problem clock-wrong This host's clock shows 1970-01-01/)
    assert.deepEqual(clockFindings(Date.UTC(2026, 5)), [])
  })
})
