import { invalid, kindOf, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { EngineApi } from '#client/engine.js'
import { parseDirectoryPlace } from '#model/data/directory-location.js'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import { askMembers, listMembers } from '../../all-nodes.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { askYesNo } from '../../prune.js'
import { escapeInLines } from '../../terminal-text.js'

interface Found {
  api: EngineApi
  node: string
  loss: ConfirmedLoss
}

export const confirm = verb({
  name: 'confirm',
  summary: 'Confirm that a volume, or most of its data, is lost',
  details: [
    'A missing volume is created again, with only what containers have written since. Its tasks start, and its backups are kept.',
    'If the volume has lost data, the problem is resolved, and the last backup from before the loss expires like any other.',
    'If it has gone back in time, the problem is resolved, and its newer backups expire like any other.',
    'A standby copy from before the loss is kept until you remove it. On a manager, the volume may be on any node.',
    'With NODE:/PATH, tasks that bind the directory stay with what that node has in it. Nothing is copied or removed.',
  ].join('\n'),
  usage: 'VOLUME',
  minArgs: 1,
  maxArgs: 1,
  flags: { force: flag.bool('Go ahead without asking', { short: 'f' }) },
  async run({ context, args: [volume = ''], flags }) {
    const say = (line: string): void => void context.stdout.write(escapeInLines(`${line}\n`))
    const place = parseDirectoryPlace(volume)
    if (place) {
      if (!flags.force && !(await askYesNo(context, `Go on with what ${place.node} has in ${place.source}?`)))
        throw new ExitError(1, `${volume} was not confirmed. Answer "y", or use --force`)
      await context.api.volumes.confirmLoss(volume)
      return say(`The tasks that bind ${place.source} now stay with that directory on ${place.node}.`)
    }
    const affected = (await findVolumes(context, volume)).filter(
      ({ loss }) => loss.Vanished || loss.Losses.length > 0 || loss.WentBack !== undefined,
    )
    const [found, second] = affected
    if (!found) return say(`No loss of ${volume} has been detected, so there is nothing to confirm.`)
    if (second)
      throw invalid(
        `${affected.map(({ node }) => node).join(', ')} have each lost data of a volume ${volume}: choose one with "skep --node"`,
      )
    const { api, node, loss } = found
    for (const text of loss.Losses) say(`${volume} on ${node} has lost most of its content: ${text}.`)
    if (loss.WentBack !== undefined) say(`${volume} on ${node} has gone back in time: ${loss.WentBack}.`)
    if (loss.Vanished) say(`${volume} has vanished from ${node}.`)
    const question = loss.Vanished ? 'Continue with an empty volume?' : 'Let the backups from before the loss expire?'
    if (!flags.force && !(await askYesNo(context, question)))
      throw new ExitError(1, `the loss of ${volume} was not confirmed. Answer "y", or use --force`)
    const { Vanished: isNew } = await api.volumes.confirmLoss(volume)
    say(
      isNew
        ? `${volume} is now a new volume, without the data that has vanished.`
        : `${volume} keeps its current content.`,
    )
  },
})

/** On a manager, the volumes of that name on all nodes. Elsewhere, and with `--node`, the one of that host. */
async function findVolumes(context: Context, volume: string): Promise<Found[]> {
  const findOn = async (api: EngineApi, node: string): Promise<Found> => ({
    api,
    node,
    loss: await api.volumes.confirmLoss(volume, { dryRun: true }),
  })
  const members = await listMembers(context).catch(() => undefined)
  if (!members) return [await findOn(context.api, context.globals.node ?? 'this host')]
  const { answers, errors } = await askMembers(context, members, ({ api, name }) =>
    findOn(api, name).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return undefined
    }),
  )
  for (const error of errors) context.stderr.write(escapeInLines(`WARNING: ${error}\n`))
  const found = answers.flatMap(({ value }) => value ?? [])
  if (found.length === 0) throw notFound(`no reachable node has a volume ${volume}: see "skep volume ls --all-nodes"`)
  return found
}
