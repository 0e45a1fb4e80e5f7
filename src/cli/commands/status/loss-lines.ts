/** The lines of `skep status` about the loss of a host. */
import { describeHosts, describeOutcome, explainCause } from '#model/monitoring/host-loss-text.js'
import type { StackStatus } from '#model/monitoring/status-report.js'
import { count, wrapAfter, type View } from './lines.js'

/** The results of a stack, and the causes of each, that are shown among all stacks and for a single one. */
const shownMax = { all: { losses: 3, causes: 1 }, single: { losses: 10, causes: 5 } }

/** The worst results come first. A remedy is given once. */
export function lossLines(stack: StackStatus, { columns, stack: asked }: View): string[] {
  const { HostLosses: losses = [] } = stack
  const limits = asked === undefined ? shownMax.all : shownMax.single
  const shown = losses.length > limits.losses + 1 ? losses.slice(0, limits.losses) : losses
  const told = new Set<string>()
  const isNews = (text: string): boolean => told.size < told.add(text).size
  const lines = shown.flatMap((loss) => {
    const causes = loss.Causes.slice(0, limits.causes).map((cause) => explainCause(stack, loss, cause))
    const outcome = `If ${describeHosts(losses, loss)} is lost: ${describeOutcome(stack, loss)}`
    return [
      ...wrapAfter('  ', outcome, columns - 2).map((line, at) => (at === 0 ? line : `  ${line}`)),
      ...causes.flatMap(([reason]) => wrapAfter('    ', reason, columns)),
      ...causes.flatMap(([, remedy]) => (isNews(remedy) ? wrapAfter('    -> ', remedy, columns) : [])),
    ]
  })
  const rest = losses.slice(shown.length)
  if (rest.length === 0) return lines
  const hostsOf = (some: typeof rest): number => some.flatMap(({ Hosts }) => Hosts).length
  const down = hostsOf(rest.filter(({ Outcome }) => Outcome === 'down'))
  const more = `${count(hostsOf(rest), 'more host')}${down > 0 ? `, of which ${down} would leave it down` : ''}`
  return [
    ...lines,
    ...wrapAfter(
      '  ',
      `"skep status ${asked === undefined ? '' : '--format json '}${stack.Name}" shows ${more}.`,
      columns,
    ),
  ]
}

/** The worst result, for a table. */
export function sumUpLosses({ HostLosses: [worst] = [] }: StackStatus): string {
  if (!worst) return '-'
  if (worst.Outcome === 'down') return 'down'
  return worst.LeftData.length > 0 ? 'data lost' : worst.Outcome === 'back' ? 'recovers' : 'runs'
}
