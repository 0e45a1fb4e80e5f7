import type { Finding } from './doctor-report.js'

/**
 * The runtime quotes a program that it cannot find, and repeats a path after `stat`. By a common mistake, that is a whole
 * command line or `NAME=value`. The group is its first word. The text may have been cut anywhere.
 */
const commandAsProgram = /(exec: "[^\s"=\\]*(?:[\s=]|\\.))(?:[^"\\]|\\.)*"?(?:: stat .*?(?=: no such file|$))?/gs

/** Removes the arguments of a command that the runtime quotes, and the password in a URL. */
export function withoutSecrets(text: string): string {
  return text.replaceAll(commandAsProgram, '$1…"').replaceAll(/:\/\/[^\s/]*:[^\s/]*@/g, '://')
}

/** `2026-01-02 03:04:05 UTC`, of a time in milliseconds or in RFC 3339. */
export function describeTime(time: number | string): string {
  return `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} UTC`
}

/** Replaces sizes, ages and times, such as `5.0`, `1m30s` and `2026-01-02T03:04:05Z`. A name such as `h2` stays. */
export function withoutMeasurements(text: string): string {
  return text.replaceAll(/\b\d[\w.:-]*/g, '#')
}

/**
 * A number that changes when a host's faults do, and is 0 without any. Heartbeats carry it, so that the leader asks only
 * the nodes that have news. Both sides compute it, so it must stay the same in all releases.
 */
export function digestOfFindings(findings: readonly Finding[]): number {
  let digest = 0
  for (const { Level, Message, Key = '' } of findings) {
    if (Level === 'ok') continue
    const text = `${Level} ${Key} ${withoutMeasurements(Message)}`
    for (let at = 0; at < text.length; at++) digest = (digest * 31 + text.charCodeAt(at)) >>> 0
  }
  return digest
}
