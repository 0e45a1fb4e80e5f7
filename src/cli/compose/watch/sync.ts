import { lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '#base/errors.js'
import type { Context } from '../../context.js'
import { packFiles, type PackSource } from '../../archive/pack.js'
import { ExitError } from '../../errors.js'

/** A file or directory of this host, and its path in a container. */
export interface SyncedPath {
  from: string
  to: string
}

/** Makes paths in containers like the paths of this host: copied, or removed if they are gone. */
export async function syncPaths(
  context: Context,
  containers: readonly { id: string; name: string }[],
  paths: readonly SyncedPath[],
): Promise<void> {
  const isThere = ({ from }: SyncedPath): boolean => lstatSync(from, { throwIfNoEntry: false }) !== undefined
  const removed = paths.filter((path) => !isThere(path)).map(({ to }) => to)
  const copied = paths.filter(isThere).map(({ from, to }) => ({ path: from, name: to.replace(/^\/+/, '') }))
  await Promise.all(
    containers.map(async ({ id, name }) => {
      if (removed.length > 0) await remove(context, id, name, removed)
      if (copied.length === 0) return
      try {
        await unpack(context, id, copied)
      } catch (thrown) {
        // A directory of this host may be a link in the container. Its files go through the link.
        if (!/cannot overwrite|not a directory/i.test(messageOf(thrown))) throw thrown
        await unpack(context, id, copied.flatMap(filesOf))
      }
    }),
  )
}

function unpack({ api }: Context, container: string, sources: readonly PackSource[]): Promise<void> {
  const options = { copyUIDGID: true, noOverwriteDirNonDir: true }
  return api.containers.writeArchive(container, '/', packFiles(...sources), options)
}

/** The files of a directory, without the directories themselves. */
function filesOf({ path, name }: PackSource): PackSource[] {
  if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [{ path, name }]
  return readdirSync(path).flatMap((entry) => filesOf({ path: join(path, entry), name: `${name}/${entry}` }))
}

async function remove({ api }: Context, id: string, name: string, paths: readonly string[]): Promise<void> {
  const exec = await api.exec.create(id, { Cmd: ['rm', '-rf', ...paths], AttachStdout: true, AttachStderr: true })
  const { output } = await api.exec.start(exec, { tty: false })
  let text = ''
  for await (const { data } of output) text = (text + data.toString('utf8')).slice(-1000)
  const { ExitCode: code } = await api.exec.inspect(exec)
  if (code !== 0) throw new ExitError(1, `cannot remove ${paths.join(', ')} in ${name}: ${text.trim()}`)
}
