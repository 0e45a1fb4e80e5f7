import { addressUse } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { ReadTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'

/** These problems blame a firewall, which is wrong while the host's own address is missing. */
export const effectsOnDataPath: readonly ProblemCode[] = ['node-impaired', 'tunnel-down', 'port-blocked']
const effectsOnManagement: readonly ProblemCode[] = ['node-down', 'manager-unreachable', 'api-port-failed']

/**
 * Makes a node's missing address the cause of what it cuts off, and replaces remedies that would not help. If the leader
 * lacks its address, the other nodes only seem to have failed.
 */
export function blameMissingAddresses(tx: ReadTx, faults: readonly JudgedFault[]): void {
  for (const cause of faults.filter(({ code }) => code === 'address-missing')) {
    const isLeader = tx.get('node', cause.nodeId ?? '')?.managerStatus?.leader === true
    const codes = [...effectsOnDataPath, ...(cause.key === addressUse.management ? effectsOnManagement : [])]
    for (const fault of faults) {
      if (!codes.includes(fault.code) || fault.causeId !== '' || !(isLeader || fault.nodeId === cause.nodeId)) continue
      fault.causeId = cause.id
      fault.remedy = `Bring the missing address of ${cause.subject.name} back first.`
    }
  }
}
