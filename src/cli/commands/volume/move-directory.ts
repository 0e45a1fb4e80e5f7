import { notFound } from '#base/errors.js'
import type { DirectoryPlace } from '#model/data/directory-location.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'
import { followMoves } from '../../progress/volume-moves.js'
import { escapeInLines } from '../../terminal-text.js'

/** Turns a directory of a node into a volume. The first Ctrl-C cancels that, which leaves the services on the directory. */
export async function moveDirectory(
  context: Context,
  { node, source: directory }: DirectoryPlace,
  volume: string,
  { detach, quiet }: { detach: boolean; quiet: boolean },
): Promise<void> {
  const { api, stdout, stderr } = context
  const starting = api.volumes.moves.startFromDirectory(node, directory, volume)
  const cancel = async (): Promise<void> => {
    try {
      await api.volumes.moves.cancel((await starting).ID)
    } catch (thrown) {
      stderr.write(escapeInLines(`Not cancelled: ${errorText(thrown)}\n`))
    }
  }
  let signals: Disposable | undefined
  const releaseSignals = (): void => {
    signals?.[Symbol.dispose]()
    signals = undefined
  }
  signals = context.takeSignals(() => {
    releaseSignals()
    void cancel()
  })
  using _signals = { [Symbol.dispose]: releaseSignals }
  const started = await starting
  for (const warning of started.Warnings ?? []) stderr.write(escapeInLines(`WARNING: ${warning}\n`))
  if (detach) return void stdout.write(`${started.ID}\n`)
  // On a drained node, the new volume leaves at once.
  const isFollowed = ({ ID, Volumes, Cause, CreatedAt }: VolumeMoveJson): boolean =>
    ID === started.ID ||
    (Cause === 'drain' && Volumes.includes(volume) && Date.parse(CreatedAt) >= Date.parse(started.CreatedAt))
  const outcomes = await followMoves(context, isFollowed, quiet ? undefined : stdout)
  if (outcomes.length === 0) throw notFound(`the managers no longer know the move of ${directory}`)
  const text = escapeInLines(outcomes.map((outcome) => outcome.text).join('\n'))
  if (!outcomes.every(({ succeeded }) => succeeded)) throw new ExitError(1, text)
  stdout.write(`${text}\n`)
}
