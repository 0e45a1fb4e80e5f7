import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { capitalize } from '#base/sentence.js'
import { judgeSwarmRoot } from '#manager/trust/rules/root-expiry.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { authorityLevel, describeDay, describeExpiry } from '#model/monitoring/expiry.js'
import { certificateUrgentMs } from '#model/monitoring/problem.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { findPathToRoot, firstToEnd, lastToEnd, readDated, type DatedCertificate } from '#pki/certificate-dates.js'
import { certainlyOverMs } from '#pki/root-ca.js'
import { ok, problem, withCode } from './finding.js'

const Check = 'certificates'
const dayMs = 24 * 3600_000
/** A node renews its certificate long before only this share of its life is left. */
const overdueShare = 0.05
/** Other certificates are renewed by people, who need some time. */
const expiresSoonMs = 30 * dayMs
/** Keeps a host's report within the size that managers accept. */
const registryFindingsMax = 10

interface Upkeep {
  /** Whether skep renews the certificate. */
  renewed: boolean
  remedy: string
}

/** Judges a certificate and its issuers, which follow it in `chain`. */
export function certificateFinding(
  name: string,
  chain: readonly DatedCertificate[],
  nowMs: number,
  { renewed, remedy }: Upkeep,
): Finding {
  const subject = capitalize(name)
  const [leaf, ...issuers] = chain
  if (!leaf) return problem(Check, `${subject} cannot be read.`, remedy)
  const { notBeforeMs, notAfterMs } = leaf
  if (nowMs < notBeforeMs) {
    const message = `${subject} is valid from ${describeDay(notBeforeMs)}, but this host's clock shows ${describeDay(nowMs)}.`
    return problem(Check, message, "Set the host's clock.")
  }
  const expiry = `${subject} ${describeExpiry(notAfterMs, nowMs)}.`
  if (nowMs >= notAfterMs) return problem(Check, expiry, remedy)
  const issuer = firstToEnd(issuers)
  // An issuer that outlasts the certificate is replaced with it.
  if (issuer && issuer.notAfterMs < notAfterMs) {
    const Level = authorityLevel(issuer.notAfterMs, nowMs)
    const Message = `${subject} depends on the CA ${issuer.name}, which ${describeExpiry(issuer.notAfterMs, nowMs)}.`
    if (Level) return { Check, Level, Message, Remedy: renewed ? 'Renew that certificate of the external CA.' : remedy }
  }
  const leftMs = notAfterMs - nowMs
  if (leftMs < (renewed ? overdueShare * (notAfterMs - notBeforeMs) : expiresSoonMs)) {
    const Level = leftMs < certificateUrgentMs ? 'problem' : 'warning'
    const Remedy = renewed
      ? 'See why it is not renewed in "journalctl -u skepd", on the node and on the leader.'
      : remedy
    return { Check, Level, Message: expiry, Remedy }
  }
  return ok(Check, `${name} is valid until ${describeDay(Math.min(notAfterMs, issuer?.notAfterMs ?? Infinity))}`)
}

/** The node's certificate is in order only if its root is too. */
export function nodeCertificateFindings(certPem: string, rootsPem: string, nowMs: number, remedy: string): Finding[] {
  const path = findPathToRoot(certPem, rootsPem)
  const root = path.at(-1)
  const ofRoot = root && judgeSwarmRoot(root, nowMs)
  const chain = ofRoot ? path.slice(0, -1) : path
  const own = certificateFinding("this node's certificate", chain, nowMs, { renewed: true, remedy })
  const findings = [withCode('host-certificate-late', own, 'node')]
  if (!ofRoot) return findings
  return [
    ...findings.filter(({ Level }) => Level !== 'ok'),
    { Check, Level: ofRoot.level, Message: ofRoot.message, Remedy: ofRoot.remedy, Code: 'authority-expiring' },
  ]
}

/** The certificates of `--tlscert` and `--tlscacert`, with the paths of their files. */
export function apiCertificateFindings(
  paths: { tlscert: string; tlscacert: string },
  { cert, clientCa }: { cert: string; clientCa?: string },
  nowMs: number,
): Finding[] {
  const remedyFor = (path: string): string => `Put a new certificate at ${path}, and restart skepd.`
  const upkeep = { renewed: false, remedy: remedyFor(paths.tlscert) }
  const own = certificateFinding(`the API's certificate ${paths.tlscert}`, readDated(cert), nowMs, upkeep)
  const ofClients = authorityFinding(`the API's clients in ${paths.tlscacert}`, clientCa ?? '', nowMs)
  return [
    withCode('host-certificate-late', own, 'api'),
    ...(ofClients
      ? [withCode('host-certificate-late', { ...ofClients, Remedy: remedyFor(paths.tlscacert) }, 'api-ca')]
      : []),
  ]
}

function authorityFinding(what: string, pem: string, nowMs: number): Finding | undefined {
  const ca = lastToEnd(readDated(pem))
  const Level = ca && authorityLevel(ca.notAfterMs, nowMs)
  return Level && { Check, Level, Message: `The CA certificate for ${what} ${describeExpiry(ca.notAfterMs, nowMs)}.` }
}

/** The CAs and client certificates of registries that end soon. `folders` have a directory for each registry. */
export async function registryCertificateFindings(folders: readonly string[], nowMs: number): Promise<Finding[]> {
  const findings: Finding[] = []
  for (const folder of folders)
    for (const registry of await listNames(folder))
      findings.push(...(await judgeRegistry(join(folder, registry), nowMs)))
  return findings.slice(0, registryFindingsMax)
}

async function judgeRegistry(folder: string, nowMs: number): Promise<Finding[]> {
  const names = await listNames(folder)
  const read = (name: string): Promise<string> => readFile(join(folder, name), 'utf8').catch(() => '')
  const caPem = (await Promise.all(names.filter((name) => name.endsWith('.crt')).map(read))).join('\n')
  // Only the first client certificate is used.
  const clientName = names.find((name) => name.endsWith('.cert'))
  const chain = clientName === undefined ? [] : readDated(await read(clientName))
  const remedy = `Replace it, or remove ${folder} if that registry is no longer used.`
  const judged = [
    {
      key: 'ca',
      end: lastToEnd(readDated(caPem)),
      finding: authorityFinding(`the registry in ${folder}`, caPem, nowMs),
    },
    {
      key: 'client',
      end: firstToEnd(chain),
      finding: certificateFinding(`the client certificate in ${folder}`, chain, nowMs, { renewed: false, remedy }),
    },
  ]
  return judged.flatMap(({ key, end, finding }) => {
    if (!end || !finding || finding.Level === 'ok') return []
    // Nobody pulls from a registry whose certificate has been useless for a month, so it is worth no alert.
    const Level = nowMs - end.notAfterMs > expiresSoonMs ? 'warning' : finding.Level
    return withCode('host-certificate-late', { Remedy: remedy, ...finding, Level }, `${key}${folder}`)
  })
}

const listNames = async (folder: string): Promise<string[]> => (await readdir(folder).catch((): string[] => [])).sort()

/** A swarm's only manager issues certificates for whatever time it has, so nothing else would show its wrong clock. */
export function clockFindings(nowMs: number): Finding[] {
  if (nowMs >= certainlyOverMs) return []
  const message = `This host's clock shows ${describeDay(nowMs)}, which is before this release of skep was made.`
  return [withCode('clock-wrong', problem('clocks', message, problemCodes['clock-wrong'].remedy))]
}
