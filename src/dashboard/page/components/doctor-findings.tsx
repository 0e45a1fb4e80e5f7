import './doctor-findings.css'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { useCall } from '../live/hooks.js'
import { findings, hasLeader, hasProblemSet } from '../live/state.js'
import { withoutKeptProblems } from '../overview/problem-list.js'
import { doctorPace, ProblemRow } from '../overview/problems.js'
import { ErrorNote, Section } from './layout.js'
import { Dot } from './status.js'
import { Checked } from './time.js'

interface DoctorFindingsProps {
  title: string
  select(live: readonly ObjectFinding[], report: DoctorReport | undefined): Finding[]
  /** Whether to draw nothing without a fault. */
  isOptional?: boolean
}

/** Faults with their remedies, and then the checks that have passed. */
export function DoctorFindings({ title, select, isOptional }: DoctorFindingsProps): VNode | null {
  const [round, setRound] = useState(0)
  const faults = findings.value.filter(({ ServiceID }) => ServiceID === undefined).length
  const version = `${round} ${hasLeader.value} ${faults}`
  const { value: report, atMs, error } = useCall('state.doctor', undefined, { ...doctorPace, version })
  const all = select(findings.value, report && hasProblemSet.value ? withoutKeptProblems(report) : report)
  const passed = all.filter(({ Level }) => Level === 'ok')
  if (isOptional && passed.length === all.length) return null
  const withoutFindings = report || error ? 'No results.' : 'Checking the hosts…'
  const again = (
    <>
      <Checked at={atMs} />
      <button type="button" class="quiet" onClick={() => setRound(round + 1)}>
        Check again
      </button>
    </>
  )
  return (
    <Section title={title} aside={again}>
      <ErrorNote error={error} />
      <ul class="problems card">
        {all.map((finding) => finding.Level !== 'ok' && <ProblemRow key={finding.Message} {...finding} />)}
        {passed.length > 0 && (
          <li class="problem passed-checks">
            {passed.map(({ Check, Message }) => (
              <div key={`${Check} ${Message}`}>
                <Dot tone="good" />
                <strong>{Check}</strong>
                <span class="muted">{Message}</span>
              </div>
            ))}
          </li>
        )}
        {all.length === 0 && (
          <li class="problem muted">
            {hasLeader.value ? withoutFindings : 'Other hosts cannot be checked without a leader.'}
          </li>
        )}
      </ul>
    </Section>
  )
}
