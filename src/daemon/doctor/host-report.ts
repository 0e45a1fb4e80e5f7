import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { hostname, release } from 'node:os'
import { dirname } from 'node:path'
import type { TlsFiles } from '#api/server.js'
import type { Clock } from '#base/clock.js'
import { statLastingUse } from '#engine/volume/room.js'
import type { Finding, HostReport } from '#model/monitoring/doctor-report.js'
import { explainDiskProblem } from '#model/monitoring/disk-problem.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { probeDisk } from '#node/disk-health.js'
import { Links } from '#engine/kernel/link.js'
import { isInUserNamespace } from '#engine/kernel/own-users.js'
import { readCgroupSupport } from '#engine/runtime/cgroup/support.js'
import type { DiskFault } from '#model/node.js'
import type { DaemonConfig } from '../config.js'
import { findTools, hostCheckOptions, type HostTools } from '../host-check.js'
import type { HostLack } from '../host-lack.js'
import { registryCertificateFolders } from '../registry-certificates.js'
import { apiCertificateFindings, clockFindings, registryCertificateFindings } from './certificate-findings.js'
import { ok, problem, withCode } from './finding.js'
import { controllerFinding, delegatedFinding, diskFinding, missingPart, mtuFinding } from './host-findings.js'
import { programFindings } from './program-findings.js'

/** Checks what every host needs, whether the daemon runs or not. A daemon that runs hands in what it has `found`. */
export async function hostReport(
  config: DaemonConfig,
  clock: Clock,
  found?: { missing: readonly HostLack[]; tools: HostTools; tls?: TlsFiles | undefined },
  findDiskProblem = probeDisk,
): Promise<HostReport> {
  const dataRoot = existingFolder(config['data-root'])
  const findings = [
    ...toolFindings(found ?? (await findTools({ ...hostCheckOptions(config), dataRoot }))),
    ...(await programFindings(config['init-path'] ?? '', process.env)),
    withCode(
      'host-limited',
      found && isInUserNamespace()
        ? delegatedFinding(readCgroupSupport(found.tools.cgroupMode))
        : controllerFinding(await readFile('/proc/cgroups', 'utf8').catch(() => '')),
      'limits',
    ),
    await checkDisk(dataRoot, await findDiskProblem(dataRoot)),
    ...checkMtu(config),
    ...clockFindings(clock.nowMs()),
    ...(await apiCertificates(config, clock.nowMs(), found?.tls)),
    ...(await registryCertificateFindings(registryCertificateFolders(config), clock.nowMs())),
  ]
  return { Hostname: hostname(), NodeID: '', DataPathMtu: 0, Findings: findings }
}

async function checkDisk(dataRoot: string, fault: DiskFault | undefined): Promise<Finding> {
  if (fault) {
    const { message, remedy } = explainDiskProblem(fault, hostname())
    return withCode('disk-failed', problem('disk', message, remedy))
  }
  return withCode('disk-filling', diskFinding(dataRoot, await statLastingUse(dataRoot)))
}

function toolFindings({ missing, tools }: { missing: readonly HostLack[]; tools?: HostTools }): Finding[] {
  const coded = (code: ProblemCode, one: Finding): Finding => withCode(code, one, one.Check)
  if (!tools) return missing.map((lack) => coded('host-limited', missingPart(lack)))
  if (missing.length > 0)
    return missing
      .map(missingPart)
      .map(({ Message, ...one }) =>
        coded('program-missing', { ...one, Message: `${Message} Containers may not start, and skepd cannot restart.` }),
      )
  const [runtime] = tools.runtimes
  return [
    ok('runtime', `${runtime?.name ?? ''} ${runtime?.version ?? ''}, conmon ${tools.conmonVersion}`),
    ok('kernel', `${release()}, cgroup version ${tools.cgroupMode.version}`),
    ...tools.warnings.map((warning) => coded('host-limited', { Check: 'kernel', Level: 'warning', Message: warning })),
  ]
}

/** The directory, or the one in which the first start of the daemon makes it. */
function existingFolder(path: string): string {
  return existsSync(path) ? path : existingFolder(dirname(path))
}

function checkMtu(config: DaemonConfig): Finding[] {
  try {
    using links = Links.open()
    const route = links.routes().find(({ destination, index }) => destination === '0.0.0.0/0' && index !== undefined)
    const uplink = route?.index === undefined ? undefined : links.findIndex(route.index)
    return [withCode('host-limited', mtuFinding(uplink, config.mtu), 'mtu')]
  } catch {
    // A path that loses large packets has a check of its own.
    return []
  }
}

/** A daemon that runs still uses the certificates that it has `loaded`, whatever their files have now. */
async function apiCertificates(config: DaemonConfig, nowMs: number, loaded: TlsFiles | undefined): Promise<Finding[]> {
  if (!config.tls && !config.tlsverify) return []
  const read = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '')
  const files = loaded ?? {
    cert: await read(config.tlscert),
    clientCa: config.tlsverify ? await read(config.tlscacert) : '',
  }
  return apiCertificateFindings(config, files, nowMs)
}
