import { asSentence } from '#base/sentence.js'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { DoctorReport } from '#model/monitoring/doctor-report.js'
import { problemKindOf } from '#model/monitoring/problem-codes.js'
import { familyByCheck } from '#model/monitoring/problem-families.js'
import { Dot } from '../components/status.js'
import { Checked, Since } from '../components/time.js'
import { formatCount } from '../format.js'
import { reachesDaemon } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import type { LiveSites } from '../live/sites.js'
import { containers, findings, hasLeader, hasProblemSet, healthByService, host, services } from '../live/state.js'
import { paths } from '../paths.js'
import { listProblems, type Problem } from './problem-list.js'
import { hasLogsToShow } from './problem-list.js'

/** The doctor asks every node, so it runs rarely. */
export const doctorPace = { everyMs: 60_000, afterChangeMs: 15_000 }
const shownAtFirst = 6

export function Problems(sites: LiveSites): VNode {
  const [showsAll, setShowsAll] = useState(false)
  const isManager = host.value?.isManager ?? false
  const version = `${isManager} ${hasLeader.value}`
  const doctor = useCall('state.doctor', undefined, { ...doctorPace, version, skip: hasProblemSet.value })
  const report = hasProblemSet.value ? undefined : doctor.value
  const problems = listProblems({
    findings: findings.value,
    services: services.value,
    containers: containers.value,
    report,
    ofSites: sites.findings,
    isManager,
  })
  const shown = showsAll ? problems : problems.slice(0, shownAtFirst)
  return (
    <section class="problems card" aria-label="What is wrong">
      <ul>
        {shown.map((problem) => (
          <ProblemRow key={problem.Message} {...problem} />
        ))}
        {problems.length === 0 && <NoProblemRow doubt={findDoubt(report, doctor.error) ?? findSiteDoubt(sites)} />}
        {report && (
          <li class="problem problem-remedy">
            <span>
              The host was <Checked at={doctor.atMs} />.
            </span>
          </li>
        )}
      </ul>
      {problems.length > shown.length && (
        <button type="button" class="quiet show-more" onClick={() => setShowsAll(true)}>
          Show {problems.length - shown.length} more
        </button>
      )}
    </section>
  )
}

export function ProblemRow(problem: Problem): VNode {
  const { Level, Message, Remedy, Code, Subject, Since: since, href } = problem
  const hasLogs = Subject?.Kind === 'service' && hasLogsToShow(problem)
  const remedy = Code === 'service-restarting' ? undefined : Remedy
  const [, subject = Message, reason = ''] = /^(.+?\.)( .*)$/s.exec(Message) ?? []
  const sentence = (
    <>
      <strong>{subject}</strong>
      {reason}
    </>
  )
  return (
    <li class="problem" data-tone={Level === 'problem' ? 'bad' : 'warning'}>
      <span class="dot" role="img" aria-label={Level} />
      <div>
        {href === undefined ? (
          sentence
        ) : (
          <a class="problem-link" href={href}>
            {sentence}
          </a>
        )}
        {(Code || since || hasLogs) && (
          <div class="problem-remedy row">
            {Code && <span title={Code}>{familyByCheck[problemKindOf(Code).check]}</span>}
            {since && <Since at={since} />}
            {hasLogs && <a href={paths.logs({ service: Subject.Name })}>Open the logs</a>}
          </div>
        )}
        {remedy && <div class="problem-remedy">{markCommands(remedy)}</div>}
      </div>
    </li>
  )
}

/** Why an empty list of problems does not prove that all is well. */
function findDoubt(report: DoctorReport | undefined, doctorError: string | undefined): string | undefined {
  if (!hasLeader.value || !reachesDaemon.value) return 'This page is not live.'
  if (!hasProblemSet.value) {
    if (doctorError !== undefined) return `The hosts cannot be checked. ${asSentence(doctorError)}`
    return report ? undefined : 'Disks, certificates and backups are being checked.'
  }
  const unsettled = [...healthByService.value.values()].filter(
    ({ tone, running, desired }) => tone !== 'idle' && running < desired,
  )
  return unsettled.length > 0
    ? `Some tasks of ${formatCount(unsettled.length, 'service')} are not running yet.`
    : undefined
}

function findSiteDoubt({ sites, isOld, error }: LiveSites): string | undefined {
  if (error !== undefined) return `The sites cannot be checked. ${asSentence(error)}`
  const checking = 'The sites are being checked.'
  if (!sites || isOld) return checking
  const { length } = sites.filter(({ State }) => ['fails', 'maintenance', 'pending', 'stopped'].includes(State))
  if (length > 0) return `Visitors cannot use ${formatCount(length, 'site')} now.`
  const overdue = sites.filter(({ WaitsSince }) => WaitsSince).length
  if (overdue > 0) return `${formatCount(overdue, 'site')} ${overdue === 1 ? 'has' : 'have'} not answered yet.`
  return sites.every(({ CheckedAt }) => CheckedAt) ? undefined : checking
}

function NoProblemRow({ doubt }: { doubt: string | undefined }): VNode {
  const isSure = doubt === undefined
  return (
    <li class="problem">
      <Dot tone={isSure ? 'good' : 'idle'} />
      <div>
        <strong>
          {isSure
            ? `Everything ${host.value?.user?.stacks.length ? 'in your stacks ' : ''}runs as it should`
            : 'No known problems'}
        </strong>
        {doubt && <div class="problem-remedy">{doubt}</div>}
      </div>
    </li>
  )
}

/** The doctor puts commands in double quotes. */
function markCommands(text: string): (VNode | string)[] {
  return text
    .replace(/^[a-z]/, (letter) => letter.toUpperCase())
    .split(/"([^"]+)"/)
    .map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part))
}
