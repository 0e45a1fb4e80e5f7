import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { verb } from '../../command.js'
import { readStartLogs } from './start-logs.js'
import { statusText } from './status-text.js'

export const status = verb({
  name: 'status',
  usage: '[STACK]',
  maxArgs: 1,
  summary: 'Show whether the sites answer, what runs, and copies of the data',
  details:
    'Sends a request to each HTTP route and a connection to each published port. Shows the version that runs, the problems, and the newest copy of each volume and directory on another host. Without STACK it shows all stacks, other services and Compose projects, in whichever directory you are. Of several, each gets one line unless it has a problem. Exits with 1 if there is a problem, as "skep doctor" does. With STACK, only those that affect this stack count.',
  flags: { format: flag.string('Print as "text" or "json"', { default: 'text' }) },
  async run({ context, flags, args: [stack] }) {
    const { api, stdout, clock, signal } = context
    if (flags.format !== 'text' && flags.format !== 'json')
      throw invalid(`invalid format "${flags.format}": use text or json`)
    if (stack === '') throw invalid('the name of the stack is empty: leave it out to see all')
    const report = await api.system.status({ stack }, signal)
    stdout.write(
      flags.format === 'json'
        ? `${JSON.stringify(report, undefined, 4)}\n`
        : statusText(report, {
            columns: stdout.columns || 80,
            stack,
            nowMs: clock.nowMs(),
            logs: await readStartLogs(context, report.Findings),
          }),
    )
    return report.Findings.some(({ Level }) => Level === 'problem') ? 1 : 0
  },
})
