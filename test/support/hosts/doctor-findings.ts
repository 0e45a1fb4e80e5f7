import { strict as assert } from 'node:assert'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../eventually.js'

const waiting = { timeoutMs: 90_000, everyMs: 1_500 }

/** Each finding of `skep doctor` with the lines below it, which have its remedy. */
async function listFindings(host: LabHost): Promise<string[]> {
  const { stdout, stderr } = await host.trySkep('doctor')
  assert.match(stdout, /^Host /, stderr)
  return stdout.split(/\n(?! {10})/)
}

/** Waits until `skep doctor` prints such a finding, and returns it with its remedy. */
export function waitForFinding(host: LabHost, wanted: RegExp): Promise<string> {
  const find = async (): Promise<string> => {
    const findings = await listFindings(host)
    return (
      findings.find((one) => wanted.test(one)) ?? assert.fail(findings.filter((one) => !/^ +ok /.test(one)).join('\n'))
    )
  }
  return eventually(`doctor on ${host.name} says ${wanted}`, find, waiting)
}

/** Waits until `skep doctor` prints no such finding. */
export async function waitForNoFinding(host: LabHost, unwanted: RegExp): Promise<void> {
  const isGone = async (): Promise<boolean> => {
    for (const finding of await listFindings(host)) assert.doesNotMatch(finding, unwanted)
    return true
  }
  await eventually(`doctor on ${host.name} no longer says ${unwanted}`, isGone, waiting)
}
