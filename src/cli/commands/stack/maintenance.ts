import { createReadStream } from 'node:fs'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import {
  checkMaintenanceRules,
  checkPageSize,
  describeVisitors,
  endMaintenanceCommand,
  pageBytesMax,
  retryAfterDefaultSeconds,
  type MissingNodeJson,
} from '#model/stacks/stack-maintenance.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { escapeControls } from '../../terminal-text.js'
import { stackNameOf } from '../../stack/own-stack/argument.js'

export const maintenance = verb({
  name: 'maintenance',
  summary: 'Put the HTTP routes of a stack behind a maintenance page, or end that',
  details:
    'Visitors get the page with status 503. Tasks keep running, and published ports stay open. The stack keeps the page of --page, which also answers while a route has no ready task. The command waits for all nodes. It exits with 1 if a node is up and does not follow, although the others do.',
  usage: 'on|off [STACK]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    allow: flag.list('Let visitors from this address or subnet pass'),
    page: flag.string(
      `HTML file of up to ${pageBytesMax / 1024} kB, - for standard input, or "" for the built-in page`,
    ),
    'retry-after': flag.duration('When clients should try again', { default: retryAfterDefaultSeconds * 1e9 }),
  },
  async run({ context, args: [state = '', named], flags, given }) {
    if (state !== 'on' && state !== 'off')
      throw invalid(`${JSON.stringify(state)} is neither on nor off: run "skep stack maintenance on STACK"`)
    const stack = await stackNameOf(context, named)
    if (state === 'off' && (given.has('allow') || given.has('retry-after')))
      throw invalid('--allow and --retry-after are only for "skep stack maintenance on STACK"')
    const { allowedSubnets, retryAfterSeconds } = checkMaintenanceRules({
      allowedSubnets: flags.allow.flatMap((list) => list.split(',').map((one) => one.trim())),
      retryAfterSeconds: flags['retry-after'] / 1e9,
    })
    const { Missing: missing } = await context.api.stacks.setMaintenance(stack, state, {
      ...(state === 'on' && { Allow: allowedSubnets, RetryAfterSeconds: retryAfterSeconds }),
      ...(flags.page !== undefined && { Page: await readPage(context, flags.page) }),
    })
    context.stdout.write(
      state === 'on'
        ? `Stack ${stack} shows its maintenance page to ${describeVisitors(allowedSubnets)}.\nEnd that with "${endMaintenanceCommand(stack)}".\n`
        : `Stack ${stack} is open to visitors.\n`,
    )
    for (const [cause, nodes] of groupBy(missing, ({ Cause }) => Cause)) {
      const names = escapeControls(listSome(nodes.map(({ NodeName }) => NodeName)))
      context.stderr.write(`WARNING: the change is not in effect on ${names}. ${explanations[cause]}\n`)
    }
    return missing.some(({ Cause }) => Cause === 'unconfirmed') ? 1 : 0
  },
})

const explanations: Record<MissingNodeJson['Cause'], string> = {
  down: 'A node that is down follows when it is back. If its proxy still runs, it serves as before.',
  'no-proxy': 'The proxy does not run there: "skep http ls" says why.',
  unconfirmed: 'The proxy there has not confirmed it in time. See "skep doctor", and run this command again.',
}

/** Returns the page in base64. It reads no further than the limit, because the file may be endless. */
async function readPage({ stdin }: Context, path: string): Promise<string> {
  if (path === '') return ''
  let page = Buffer.alloc(0)
  try {
    for await (const chunk of path === '-' ? stdin : createReadStream(path)) {
      page = Buffer.concat([page, Buffer.from(chunk as Buffer)])
      if (page.length > pageBytesMax) break
    }
  } catch (thrown) {
    const cause = errnoOf(thrown) === 'ENOENT' ? 'no such file' : messageOf(thrown)
    throw invalid(`cannot read the page ${path}: ${cause}`, thrown)
  }
  if (page.length === 0) throw invalid(`the page ${path} is empty: for the built-in page, give --page ""`)
  checkPageSize(page.length)
  return page.toString('base64')
}
