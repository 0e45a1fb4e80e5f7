import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { errnoOf, invalid, kindOf, messageOf, unavailable } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseHost } from '#client/host.js'
import {
  checkHostCommand,
  findingsOf,
  type DoctorReport,
  type Finding,
  type HostReport,
} from '#model/monitoring/doctor-report.js'
import { execOk } from '#sys/exec.js'
import { outputOf } from '#model/monitoring/failure.js'
import { groupEffects, withoutEffects } from '#model/monitoring/incidents.js'
import { decodeFailure } from '#model/monitoring/failure-json.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { escapeInLines } from '../../terminal-text.js'
import { findUnreachableSites } from '../../unreachable-sites.js'
import { openPortsText } from './open-ports.js'

export const doctor = verb({
  name: 'doctor',
  topLevel: 'doctor',
  summary: 'Find problems with hosts, networking and services',
  details:
    "Checks the host of the daemon, even if the daemon is not running. On a manager, also checks every node, the tasks and updates of every service, the proxies, DNS names and certificates of HTTP routes, whether each route and published port answers, and whether a host's firewall closes it. Over ssh or TCP, it also tries the public sites from this computer. Exits with 1 if there is a problem. Warnings do not change the exit code.",
  flags: {
    format: flag.string('Print as "text" or "json"', { default: 'text' }),
    ports: flag.bool(
      'List the open ports of every node instead, regardless of firewalls, and exit with 1 if those of a node are unknown',
    ),
  },
  async run({ context, flags }) {
    if (flags.format !== 'text' && flags.format !== 'json')
      throw invalid(`invalid format "${flags.format}": use text or json`)
    const print = <T>(report: T, asText: (report: T) => string): void =>
      void context.stdout.write(flags.format === 'json' ? `${JSON.stringify(report, undefined, 4)}\n` : asText(report))
    if (flags.ports) {
      const ports = await context.api.system.openPorts(context.signal)
      print(ports, openPortsText)
      return ports.Hosts.some(({ Unknown }) => Unknown !== undefined) ? 1 : 0
    }
    const [ofDaemon, fromHere] = await Promise.all([examine(context), findUnreachableSites(context)])
    const report = withVisits(ofDaemon, fromHere)
    print(report, doctorText)
    return findingsOf(report).some(({ Level: level }) => level === 'problem') ? 1 : 0
  },
})

/** The line of routes that work would contradict a site that this computer cannot reach. */
function withVisits(report: DoctorReport, unreachable: readonly Finding[]): DoctorReport {
  if (unreachable.length === 0) return report
  const others = (report.Services ?? []).filter(({ Level, Check }) => Level !== 'ok' || Check !== 'routes')
  return { ...report, Services: [...others, ...unreachable] }
}

async function examine(context: Context): Promise<DoctorReport> {
  try {
    return await context.api.system.doctor(context.signal)
  } catch (thrown) {
    if (kindOf(thrown) !== 'unavailable' || parseHost(context.host, false).kind !== 'unix') throw thrown
    const silent: Finding = {
      Check: 'daemon',
      Level: 'problem',
      Message: messageOf(thrown),
      Remedy: 'Fix any problem below, then run "systemctl start skepd". "journalctl -u skepd" shows why it stopped.',
    }
    const host = await examineHere(context.environment).catch((failure: unknown) => {
      if (errnoOf((failure as Error).cause) !== 'ENOENT') throw failure
      throw unavailable('skepd is not installed here: name a host with "-H ssh://USER@HOST", or run "skep context use"')
    })
    return { Hosts: [{ ...host, Findings: [silent, ...host.Findings] }], Between: [] }
  }
}

/** Asks the program skepd, which is beside this one, because only it knows what it needs. */
async function examineHere(environment: NodeJS.ProcessEnv): Promise<HostReport> {
  const beside = fileURLToPath(new URL('skepd', import.meta.url))
  const program = existsSync(beside) ? beside : 'skepd'
  return JSON.parse(await execOk(program, [checkHostCommand], { env: environment })) as HostReport
}

/** The report for people. Each finding has a line, and its remedy another. Effects stand below their cause. */
function doctorText({ Hosts: hosts, Between: between, Services: services = [] }: DoctorReport): string {
  const hostOf = new Map(hosts.flatMap(({ Hostname, Findings }) => Findings.map((one) => [one, Hostname] as const)))
  const all = [...hostOf.keys(), ...between, ...services]
  const [own, effects] = [new Set(withoutEffects(all)), groupEffects(all)]
  const listEffects = (cause: Finding): string[] =>
    (effects.get(cause) ?? []).flatMap((one) => [
      `Effect: ${hostOf.has(one) ? `${hostOf.get(one)}: ` : ''}${one.Message}`,
      ...listDetails(one).map((line) => `  ${line}`),
    ])
  const section = (title: string, findings: readonly Finding[]): string[] => {
    const shown = findings.filter((one) => own.has(one))
    return shown.length === 0 ? [] : [findingsText(title, shown, listEffects)]
  }
  const sections = [
    ...hosts.flatMap(({ Hostname: name, Findings: findings }) => section(`Host ${name}`, findings)),
    ...section('Between hosts', between),
    ...section('Services', services),
  ]
  return `${sections.join('\n')}\n${summary([...own])}\n`
}

/** Findings under a title, with their levels and remedies. */
export function findingsText(
  title: string,
  findings: readonly Finding[],
  listEffects: (cause: Finding) => string[] = () => [],
): string {
  const width = Math.max(...findings.map(({ Check: check }) => check.length))
  const lines = findings.map((finding) => {
    const { Check: check, Level: level, Message: message } = finding
    const line = `  ${level.toUpperCase().replace('OK', 'ok').padEnd(9)}${check.padEnd(width)}  ${message}\n`
    const below = [...listDetails(finding), ...listEffects(finding)]
    return line + below.map((text) => `${' '.repeat(width + 13)}${text}\n`).join('')
  })
  return `${title}\n${lines.join('')}`
}

function listDetails({ Remedy: remedy, Failure: failure }: Finding): string[] {
  const output = outputOf(failure && decodeFailure(failure))
  return [
    ...(output ? `Output: ${escapeInLines(output)}`.split('\n') : []),
    ...(remedy === undefined ? [] : [`-> ${remedy}`]),
  ]
}

function summary(findings: readonly Finding[]): string {
  const count = (level: Finding['Level'], word: string): string[] => {
    const { length } = findings.filter((one) => one.Level === level)
    return length === 0 ? [] : [`${length} ${word}${length === 1 ? '' : 's'}`]
  }
  return [...count('problem', 'problem'), ...count('warning', 'warning')].join(', ') || 'Nothing is wrong.'
}
