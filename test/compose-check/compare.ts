import type { ContainerEvent, Observation } from './player.js'
import type { Step } from './scenario.js'

/** What both programs did in one step. */
export interface Outcomes {
  step: Step
  /** The state before the step, which both daemons had. */
  before: readonly string[]
  docker: Observation
  skep: Observation
}

/** The differences between the programs in a step, one a line. */
export function findDifferences(outcomes: Outcomes): string[] {
  const { docker, skep } = outcomes
  const linesOf = ({ code, state, events }: Observation): string[] => [
    `exit code ${code}`,
    ...state,
    ...events
      .filter(({ action }) => action === 'start' || action === 'die')
      .map(({ action, service, isOneOff }) => `event ${action} of ${service}${isOneOff ? ' (run)' : ''}`),
  ]
  return [
    ...subtract(linesOf(docker), linesOf(skep)).map((line) => `only docker: ${line}`),
    ...subtract(linesOf(skep), linesOf(docker)).map((line) => `only skep: ${line}`),
    ...subtract(ordersKept(outcomes, docker), ordersKept(outcomes, skep)).map((line) => `only docker: ${line}`),
  ]
}

/** The lines that are left if each of `others` takes away one equal line. */
export function subtract(lines: readonly string[], others: readonly string[]): string[] {
  const left = [...lines]
  for (const line of others) if (left.includes(line)) left.splice(left.indexOf(line), 1)
  return left
}

/** The orders that `depends_on` fixes and that a program kept. Services without a dependency may go in any order. */
function ordersKept({ step: { file, verb, words }, before }: Outcomes, { events, state }: Observation): string[] {
  const times = (action: ContainerEvent['action'], service: string): number[] =>
    events.flatMap((one, time) =>
      one.action === action && one.service === service && (!one.isOneOff || (verb === 'run' && action === 'start'))
        ? time
        : [],
    )
  const precedes = (first: readonly number[], second: readonly number[]): boolean =>
    first.length > 0 && second.length > 0 && Math.max(...first) < Math.min(...second)
  const isResource = (line: string): boolean => /^(network|volume (?!anonymous))/.test(line)
  // The containers of a replaced network or volume are stopped all at once.
  const replacesResource = subtract(before.filter(isResource), state).length > 0
  const stopsInOrder = ['down', 'stop', 'rm'].includes(verb) && words[0] !== '-p'
  return Object.entries(file.services).flatMap(([name, { depends_on: dependencies = {} }]) =>
    Object.entries(dependencies).flatMap(([other, { condition, restart }]) => {
      const ready = condition === 'service_started' ? 'start' : condition === 'service_healthy' ? 'healthy' : 'die'
      const isRestarted = restart === true && !replacesResource && times('create', other).length > 0
      // A job ends by itself, and so do containers beyond the scale.
      const stops = (stopsInOrder || isRestarted) && other !== 'init'
      const stopsOfOther = isRestarted ? times('die', other).slice(-1) : times('die', other)
      return [
        ...(precedes(times(ready, other), times('start', name)) ? [`${name} starts after ${other}'s ${ready}`] : []),
        ...(stops && precedes(times('die', name), stopsOfOther) ? [`${name} stops before ${other}`] : []),
      ]
    }),
  )
}
