/* With `core.autocrlf`, as on Windows, git checks text out with CRLF. The servers get it as the repository has it. */
import { basename, dirname } from 'node:path'
import { invalid } from '#base/errors.js'
import { nothingChanged } from '#model/stacks/change-plan.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import type { StackData } from '../networks-and-data.js'
import { realPathOf } from '../paths/bound-paths.js'
import { runGit } from '../run-git.js'

const gitTimeoutMs = 60_000
const listBytesMax = 64 * 1024 ** 2

export interface GitFile {
  /** Git has it with LF, this clone with CRLF, and the project does not ask for that. */
  hasAddedCr: boolean
}

/** The files that git has in a directory, or the one with this name there, by their relative paths. Empty outside a repository. */
export async function listGitFiles(
  directory: string,
  name: string,
  environment: NodeJS.ProcessEnv,
): Promise<Map<string, GitFile>> {
  const list = ['--literal-pathspecs', 'ls-files', '-z', '--eol', '--recurse-submodules', '--', name]
  const result = await runGit(directory, list, { environment, timeoutMs: gitTimeoutMs, outputBytesMax: listBytesMax })
  // Such as `i/lf    w/crlf  attr/text=auto        \trun.sh` (git-ls-files(1)).
  return new Map(
    (result?.code === 0 ? result.stdout.split('\0').slice(0, -1) : []).map((line) => {
      const tab = line.indexOf('\t')
      const facts = line.slice(0, tab).split(/ +/)
      const asksForCr = facts.includes('eol=crlf') || facts.includes('attr/-text')
      const hasAddedCr = facts[0] === 'i/lf' && facts[1] === 'w/crlf' && !asksForCr
      return [line.slice(tab + 1).normalize(), { hasAddedCr }]
    }),
  )
}

export function withoutCr(text: Buffer): Buffer {
  return Buffer.from(text.toString('latin1').replaceAll('\r\n', '\n'), 'latin1')
}

/**
 * Does the same for the secrets and configs that are files. Throws `invalid` for a secret that the stack has with CRLF: it
 * may be a password or a key, without which the data cannot be opened.
 */
export async function removeAddedCr(
  { api, environment }: Pick<Context, 'api' | 'environment'>,
  stack: string,
  file: Pick<StackFile, 'secrets' | 'configs'>,
  objects: Record<'secrets' | 'configs', StackData>,
): Promise<void> {
  for (const kind of ['secrets', 'configs'] as const)
    for (const [key, { file: path }] of Object.entries(file[kind] ?? {})) {
      const spec = objects[kind].own.find(({ Name }) => Name === objects[kind].nameOf.get(key))
      const content = Buffer.from(spec?.Data ?? '', 'base64')
      if (!spec || path === undefined || !content.includes('\r\n') || !(await hasAddedCr(path, environment))) continue
      if (kind === 'secrets' && (await api.plans.make({ Stack: stack, Secrets: [spec] })).Changes.length === 0)
        throw invalid(
          `the secret ${spec.Name} has CRLF line endings, but git has ${path} with LF, which would change its value. To keep the value, give that file "eol=crlf" in .gitattributes. To change it, save the file with LF. ${nothingChanged}`,
        )
      spec.Data = withoutCr(content).toString('base64')
    }
}

async function hasAddedCr(path: string, environment: NodeJS.ProcessEnv): Promise<boolean> {
  const real = realPathOf(path)
  const [found] = (await listGitFiles(dirname(real), basename(real), environment)).values()
  return found?.hasAddedCr === true
}
