import { humanSize } from '#base/byte-size.js'
import { delay } from '#base/clock.js'
import { conflict, kindOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { restoreCommand, type StackMomentJson } from '#model/backups/stack-moment.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'
import { escapeInLines } from '../../terminal-text.js'

const pollMs = 100
const progressEveryMs = 5_000

export const snapshot = verb({
  name: 'snapshot',
  summary: "Take a snapshot of a stack's code and data now",
  details:
    'The stack keeps serving, apart from a short pause. The snapshot stays on the nodes for seven days, and "skep restore" lists it. A stack also gets one before each deployment, and for each hour in which its data has changed. If only some of the data fits on the disk, it keeps that, and exits with 1.',
  usage: '[STACK]',
  maxArgs: 1,
  flags: {},
  async run({ context, args: [named] }) {
    const stack = await stackNameOf(context, named)
    const { ID, State, Error: error, Data, Lacks, Bytes } = await waitForSnapshot(context, stack)
    if (State !== 'kept') throw conflict(`No snapshot of ${stack} was taken: ${error}`)
    context.stdout.write(
      escapeInLines(
        `Took a snapshot of ${listSome(Data, 10)} (${humanSize(Bytes, 3)}). Return to it with "${restoreCommand(stack, ID)}".\n`,
      ),
    )
    // A script that goes on would change data of which it has no snapshot.
    if (error !== '')
      throw conflict(`The snapshot is not complete, because ${error}. Free some space, and take another.`)
    if (Lacks.length > 0)
      context.stderr.write(
        escapeInLines(`warning: it lacks ${listSome(Lacks, 10)}. Copy that yourself before you change it\n`),
      )
  },
})

async function waitForSnapshot({ api, clock, signal, stdout }: Context, stack: string): Promise<StackMomentJson> {
  let moment = await api.restores.requestSnapshot(stack)
  let shownAtMs = clock.monotonicMs()
  while (moment.State === 'taking') {
    await delay(clock, pollMs, signal)
    const last = moment
    moment = await api.restores.inspectSnapshot(stack, last.ID).catch((thrown: unknown) => {
      if (kindOf(thrown) === 'notFound')
        return { ...last, State: 'gone' as const, Error: 'its nodes have none of its data' }
      throw thrown
    })
    if (moment.State !== 'taking' || clock.monotonicMs() - shownAtMs < progressEveryMs) continue
    shownAtMs = clock.monotonicMs()
    const size = moment.Bytes > 0 ? ` of ${humanSize(moment.Bytes, 3)}` : ''
    stdout.write(escapeInLines(moment.Error === '' ? `Taking the snapshot${size}\n` : `Waiting: ${moment.Error}\n`))
  }
  return moment
}
