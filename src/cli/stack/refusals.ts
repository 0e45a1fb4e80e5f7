import { sep } from 'node:path'
import { kindOf, messageOf } from '#base/errors.js'
import { DaemonError } from '#client/http.js'
import type { Changes } from '#client/plans.js'
import { grantFlags } from '#model/access/grant.js'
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
 * they are on the client's machine, where no grant reaches.
 */
export function withConfigHints(thrown: unknown, { services, folder }: StackFile): unknown {
  if (!(thrown instanceof DaemonError) || thrown.kind !== 'forbidden') return thrown
  let lines = messageOf(thrown).split('\n')
  for (const { type, source = '', read_only: isReadOnly } of Object.values(services).flatMap(
    ({ volumes = [] }) => volumes,
  )) {
    if (type !== 'bind' || !`${source}${sep}`.startsWith(`${folder}${sep}`)) continue
    const flag = grantFlags([{ kind: 'path', value: isReadOnly ? `${source}:ro` : source }])
    const hint = `mounts ${source}, which is on this machine and not on the nodes. Use "configs" for a file, and a named volume for data`
    lines = lines.flatMap((line) => {
      if (line.startsWith(`WARNING: ${flag} `)) return []
      if (line.endsWith(`needs the grant ${flag}`)) return line.replace(`needs the grant ${flag}`, () => hint)
      if (!line.startsWith('An admin can grant')) return line
      const rest = `${line} `.replace(` ${flag} `, ' ').trimEnd()
      return rest.includes(' --') ? rest : []
    })
  }
  return new DaemonError(thrown.kind, lines.join('\n'), { cause: thrown })
}
