/** Finds where a project is worse off under `skep deploy` than under `docker compose`. */
import type { DraftService } from './draft.js'
import type { Project } from './project.js'

/**
 * What a program can observe, by name. A fact that only skep's side has is no difference. So something that is good to
 * have, such as a file that survived, is a fact only while it holds.
 */
export type Facts = Map<string, string>

/** The facts of each replica, such as `web.1`, and from the journal those of each service, such as `web`. */
export type Observation = Map<string, Facts>

/** The names of the facts about files that a probe has left begin with this. */
export const keptFile = 'keeps '

export const steps = [
  'first deployment',
  'second deployment',
  'crash',
  'reboot',
  'third deployment',
  'daily commands',
] as const
export type Step = (typeof steps)[number]

/** The index of the files that a step deploys. The second host joins before the third deployment. */
export const versionOfStep: Partial<Record<Step, number>> = {
  'first deployment': 0,
  'second deployment': 1,
  'third deployment': 2,
}

export interface Difference {
  step: Step
  project: Project
  /** Undefined for the service that no profile starts. */
  service: DraftService | undefined
  /** The step deploys the service for the first time, or with other keys. */
  isChanged: boolean
  /** A replica, such as `web.1`, or a service. */
  who: string
  fact: string
  docker: string
  skep: string | undefined
}

export function findDifferences(step: Step, project: Project, docker: Observation, skep: Observation): Difference[] {
  return [...docker].flatMap(([who, facts]) => {
    const service = project.services.find(({ name }) => name === who.split('.')[0])
    const theirs = skep.get(who)
    const differing = theirs
      ? [...facts].filter(([fact, value]) => theirs.get(fact) !== value)
      : [['runs', 'yes'] as const]
    // It is no loss if a program that keeps running is stopped and started less often. Then its hooks run less often too.
    const isSpared = !service?.isOneShot && Number(theirs?.get('starts')) < Number(facts.get('starts'))
    if (isSpared) return []
    const isChanged = service?.changedIn.some((version) => version === versionOfStep[step]) ?? false
    return differing.map(([fact, value]) => ({
      step,
      project,
      service,
      isChanged,
      who,
      fact,
      docker: value,
      skep: theirs?.get(fact),
    }))
  })
}

/** The features that the probes under Docker have not shown, and that the comparison would therefore miss. */
export function findUnobserved({ services }: Project, docker: Observation): string[] {
  return services.flatMap(({ name, shownBy }) => {
    const facts = [name, `${name}.1`].flatMap((who) => [...(docker.get(who)?.keys() ?? [])])
    return shownBy
      .filter((wanted) => !facts.some((fact) => fact.startsWith(wanted)))
      .map((wanted) => `${name} has no fact "${wanted}" under Docker`)
  })
}

export const describeDifference = ({ who, fact, docker, skep }: Difference): string =>
  `${who}: ${fact}: ${docker} under Docker, ${skep ?? 'not'} under skep`
