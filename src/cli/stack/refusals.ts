import { sep } from 'node:path'
import { kindOf } from '#base/errors.js'
import { DaemonError } from '#client/http.js'
import type { Changes } from '#client/plans.js'
import { grantCommand, grantFlags } from '#model/access/grant.js'
import type { Context } from '../context.js'
import type { StackFile } from './load.js'

/** Throws all that a deployer lacks for the builds and the deployment, before the first build takes its time. */
export async function checkGrantsBeforeBuilds(
  { api }: Context,
  file: StackFile,
  changes: () => Changes,
): Promise<void> {
  const caller = await api.users.whoami().catch(() => undefined)
  if (!caller?.Name || caller.Role === 'admin') return
  const images = Object.values(file.services).flatMap(({ build, image = '' }) =>
    build ? [image, ...(build.tags ?? [])] : [],
  )
  // The deployment finds all other faults, with the images that it then has.
  await api.plans.make({ ...changes(), Builds: images }).catch((thrown: unknown) => {
    if (kindOf(thrown) === 'forbidden') throw thrown
  })
}

/**
 * Takes the paths of the project's own files out of the command that a refusal suggests. The daemon cannot know that
 * they are on the client's machine, where no grant reaches. It goes by the flags and the command, whatever words are around them.
 */
export function withConfigHints(
  thrown: unknown,
  stack: string,
  { services, folder, relativePaths }: StackFile,
): unknown {
  if (!(thrown instanceof DaemonError) || thrown.kind !== 'forbidden') return thrown
  const refused = thrown.message.split('\n')
  const hasFlag = (line: string, flag: string): boolean => `${line} `.includes(` ${flag} `)
  const hints: string[] = []
  let lines = refused
  for (const [name, { volumes = [] }] of Object.entries(services))
    for (const { type, source = '', read_only: isReadOnly } of volumes) {
      const isInside = `${source}${sep}`.startsWith(`${folder}${sep}`)
      const written = relativePaths.get(source)
      if (type !== 'bind' || (!isInside && written === undefined)) continue
      const flag = grantFlags([{ kind: 'path', value: isReadOnly ? `${source}:ro` : source }])
      if (!refused.some((line) => hasFlag(line, flag))) continue
      const what = isInside ? `${source}, which is on this machine` : `${written}, which is beside the project's files`
      hints.push(
        `service ${stack}_${name} mounts ${what} and not on the nodes. Use "configs" for a file, and a named volume for data`,
      )
      lines = lines.flatMap((line) => {
        if (!hasFlag(line, flag)) return line
        const rest = `${line} `.replace(` ${flag} `, ' ').trimEnd()
        return rest.includes(`${grantCommand(stack, [])}--`) ? rest : []
      })
    }
  return new DaemonError(thrown.kind, [...hints, ...lines].join('\n'), { cause: thrown })
}
