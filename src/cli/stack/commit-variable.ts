import { readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { textBytesMax } from '#base/text-file.js'
import type { Environment } from '#compose/load.js'
import type { Build, Service } from '#compose/specification.js'

/** Tells a stack's Compose file and its builds which commit is deployed. */
export const commitVariable = 'SKEP_COMMIT'

const declaration = new RegExp(String.raw`^[ \t]*[Aa][Rr][Gg][ \t](?:.*[ \t])?${commitVariable}(?:[=\s]|$)`, 'm')

/**
 * The service with the commit as a build argument, if its Dockerfile declares that. Every other build stays as it is, so
 * that a new commit alone does not repeat it.
 */
export function withCommitArgument(service: Service, environment: Environment): Service {
  const { build } = service
  const commit = environment.get(commitVariable)
  if (!build || commit === undefined || build.args?.[commitVariable] !== undefined) return service
  const instructions = readDockerfile(build)
    .replace(/^[ \t]*#.*\r?\n/gm, '')
    .replace(/\\[ \t]*\r?\n/g, '')
  if (!declaration.test(instructions)) return service
  return { ...service, build: { ...build, args: { ...build.args, [commitVariable]: commit } } }
}

/** Empty for a Dockerfile that is not on this machine or cannot be read. The build reports that, if there is one. */
function readDockerfile({ context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline }: Build): string {
  if (inline !== undefined) return inline
  const path = resolve(context, dockerfile)
  try {
    const stat = statSync(path)
    return stat.isFile() && stat.size <= textBytesMax ? readFileSync(path, 'utf8') : ''
  } catch {
    return ''
  }
}
