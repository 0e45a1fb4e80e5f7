import { strict as assert } from 'node:assert'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { LabHost } from '../../lab/lab-host.js'
import { tasks } from '../../lab/swarm.js'
import { eventually } from '../eventually.js'

/** Each report of `doctor` examines all hosts, so it is asked rarely. */
const patiently = { timeoutMs: 90_000, everyMs: 2_000 }

/** The findings of `doctor` with one of these codes, about a volume or service of this name. */
export async function listFindings(host: LabHost, name: string, ...codes: ProblemCode[]): Promise<Finding[]> {
  const { Hosts, Between, Services = [] } = await host.getJson<DoctorReport>('/skep/v1/doctor')
  return [...Hosts.flatMap(({ Findings }) => Findings), ...Between, ...Services].filter(
    ({ Code, Subject }) => Code !== undefined && codes.includes(Code) && (Subject?.Name ?? '').startsWith(name),
  )
}

/** Waits until `doctor` reports the problem with words that match, and returns its message and its remedy. */
export function waitForProblem(host: LabHost, name: string, code: ProblemCode, words = /./): Promise<string> {
  const find = async (): Promise<string> => {
    const texts = (await listFindings(host, name, code)).map(({ Message, Remedy }) => `${Message}\n${Remedy}`)
    return texts.find((text) => words.test(text)) ?? assert.fail(`doctor has only: ${texts.join('\n')}`)
  }
  return eventually(`doctor reports ${code} of ${name}`, find, patiently)
}

export async function waitUntilResolved(host: LabHost, name: string, ...codes: ProblemCode[]): Promise<void> {
  const isResolved = async (): Promise<true> => {
    assert.deepEqual(await listFindings(host, name, ...codes), [])
    return true
  }
  await eventually(`${codes.join(' and ')} of ${name} have ended`, isResolved, patiently)
}

/** Waits until a task of the service waits with words that match, and returns its error. */
export function waitForTaskError(host: LabHost, service: string, words: RegExp): Promise<string> {
  const find = async (): Promise<string> => {
    const all = await tasks(host, service, { 'desired-state': ['running', 'ready'] })
    const errors = all.map(({ Status }) => Status.Err ?? '')
    return errors.find((error) => words.test(error)) ?? assert.fail(`its tasks say: ${errors.join('\n')}`)
  }
  return eventually(`a task of ${service} waits`, find, { ...patiently, everyMs: 500 })
}

/** Runs a command that must fail, and returns what it has printed. */
export async function readRefusal(host: LabHost, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await host.trySkep(...words)
  assert.notEqual(code, 0, `"skep ${words.join(' ')}" has succeeded: ${stdout}`)
  return stdout + stderr
}
