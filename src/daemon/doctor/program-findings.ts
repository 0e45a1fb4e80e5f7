import { capitalize } from '#base/sentence.js'
import { isExecutable } from '#engine/runtime/programs.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { describeFiles, hostPrograms, installAdvice, type HostProgram } from '#model/hosts/host-programs.js'
import { findOldVersion, findVersionName } from '#model/hosts/host-versions.js'
import { findMissingFiles } from '../missing-files.js'
import { readProgramVersion } from '../program-versions.js'

/** skepd does not start without these, so the host check reports them as problems. */
const checkedAtStart: readonly HostProgram[] = [hostPrograms.runtime, hostPrograms.conmon, hostPrograms.libnftables]

/**
 * Names missing and old programs before a feature needs them. These are warnings, because the host may never use the feature.
 * `initPath` is empty unless it was set.
 */
export async function programFindings(initPath: string, environment: NodeJS.ProcessEnv): Promise<Finding[]> {
  const findings: Finding[] = []
  for (const [Key, program] of Object.entries<HostProgram>(hostPrograms)) {
    if (!['required', 'feature'].includes(program.need) || checkedAtStart.includes(program)) continue
    const warn = (fault: string, Remedy: string): void => {
      findings.push({
        Check: 'programs',
        Level: 'warning',
        Message: `${fault}. It is needed for ${program.purpose}.`,
        Remedy,
        Code: 'program-missing',
        Key,
      })
    }
    if (program === hostPrograms.init && initPath !== '') {
      if (!(await isExecutable(initPath))) warn(`Cannot run ${initPath}`, 'Install it, or correct "init-path".')
      continue
    }
    const missing = await findMissingFiles(program, environment)
    if (missing.length > 0) warn(`Cannot find ${describeFiles(missing)}`, `${capitalize(installAdvice(program))}.`)
    // The start of skepd has checked the versions of required programs.
    const name = program.need === 'feature' ? findVersionName(program.packages.debian[0] ?? '') : undefined
    if (name === undefined || missing.length > 0) continue
    const old = findOldVersion(name, (await readProgramVersion(name, environment)) ?? '')
    if (old) warn(old.fault, `${capitalize(old.remedy)}.`)
  }
  return findings
}
