/** The checks after a step. They ask only the sites, as their visitors could. */
import { strict as assert } from 'node:assert'
import type { Outcome } from '../../../lab/lab-host.js'
import { eventually } from '../../../support/eventually.js'
import type { Application } from './application.js'
import type { Traffic } from './traffic.js'

export function assertExit({ code, stdout, stderr }: Outcome, expected: number): void {
  assert.equal(code, expected, `the exit code is ${code}, not ${expected}:\n${stdout}${stderr}`)
}

/** The command must show the cause, and say that the whole stack has gone back, with the service that visitors reach. */
export function assertWentBack(outcome: Outcome, service: string, cause: RegExp): void {
  assertExit(outcome, 1)
  assert.match(outcome.stderr, cause)
  assert.match(outcome.stderr, /was rolled back to revision \d+/)
  assert.match(outcome.stderr, new RegExp(`^  ${service} runs the earlier version\\.$`, 'm'))
  assert.doesNotMatch(outcome.stderr, /the new version|both versions|is down/)
}

/** The first answer counts: a command that has ended must not leave old code running for a while. */
export async function checkVersions(application: Application): Promise<void> {
  const { name } = application
  const report = await eventually(`${name} answers`, () => application.fetchReport(), {
    timeoutMs: 60_000,
    everyMs: 500,
  })
  const expected = application.expectedReport()
  assert.deepEqual(report, expected, `${name} runs ${JSON.stringify(report)}, not ${JSON.stringify(expected)}`)
}

export async function checkRows(application: Application, traffic: Traffic): Promise<void> {
  const acknowledged = traffic.rows
  const present = new Set(await application.listRows())
  const lost = acknowledged.filter((row) => !present.has(row))
  assert.deepEqual(lost, [], `${application.name} has lost the rows ${lost.join()}`)
}

export async function checkUploads(application: Application, traffic: Traffic): Promise<void> {
  const lost: string[] = []
  for (const { path, content } of traffic.uploads)
    if ((await application.browser.send(path)).body !== content) lost.push(path)
  assert.deepEqual(lost, [], `${application.name} has lost the uploads ${lost.join()}`)
}

export async function checkRequests(application: Application, traffic: Traffic): Promise<void> {
  const failures = await traffic.takeFailures()
  assert.deepEqual(
    failures,
    [],
    `${application.name} has failed these requests: ${JSON.stringify(failures, undefined, 1)}`,
  )
}
