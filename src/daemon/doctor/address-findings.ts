import { effectsOnDataPath } from '#manager/monitoring/problems/address-causes.js'
import { addressUse, type Finding } from '#model/monitoring/doctor-report.js'
import type { MissingAddress } from '#node/address-changes.js'
import { problem, withCode } from './finding.js'

/** The addresses that this node has in its swarm, and that its host lacks. One finding for each use. */
export function addressFindings(missing: readonly MissingAddress[]): Finding[] {
  return [true, false].flatMap((isForManagement) => {
    const one = missing.find((candidate) => candidate.isForManagement === isForManagement)
    if (!one) return []
    const [effect, flag, key] = isForManagement
      ? ['It is cut off from the other nodes.', '--advertise-addr', addressUse.management]
      : ['Its overlay networks do not reach other nodes.', '--data-path-addr', addressUse.dataPath]
    const where = one.device === '' ? '' : ` on ${one.device}, or that interface is down`
    const message = `This host has lost its address ${one.address}${where}. ${effect}`
    const remedy = `Bring the address back, for example by starting the VPN. If it is gone for good, run "skep swarm join ${flag} NEW MANAGER" on this host.`
    return withCode('address-missing', problem('address', message, remedy), key)
  })
}

/** The remedy for a node that reaches no leader. Undefined unless a missing address explains that. */
export function remedyByAddress(missing: readonly MissingAddress[]): string | undefined {
  const one = missing.find(({ isForManagement }) => isForManagement)
  return one && `Bring the address ${one.address} of this host back. The node then reconnects by itself.`
}

/** Replaces remedies that would not help. A host that is cut off has no manager to review its findings. */
export function blameMissingAddress(findings: readonly Finding[]): Finding[] {
  const isMissing = findings.some(({ Code }) => Code === 'address-missing')
  return findings.map((finding) =>
    isMissing && effectsOnDataPath.some((code) => code === finding.Code)
      ? { ...finding, Remedy: 'Bring the missing address of this host back first.' }
      : finding,
  )
}
