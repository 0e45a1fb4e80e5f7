/** Leads from the directory in which a command runs to its stack. */
import { invalid } from '#base/errors.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { findOrigin } from '../../commands/deploy/origin.js'
import { rootFlags } from '../../compose/root-flags.js'
import type { Context } from '../../context.js'
import { escapeControls } from '../../terminal-text.js'
import { chooseStack, type Naming } from './choose.js'
import { findLocalProject, type LocalProject } from './local-project.js'

/** The project's stack among these. Throws `conflict` where it would have to guess. */
export async function findOwnStack(
  context: Context,
  project: LocalProject,
  stacks: readonly StackJson[],
  naming: Naming,
): Promise<StackJson | undefined> {
  const { name, source, folder } = project
  if (source === 'command' || stacks.length === 0) return stacks.find(({ Name }) => Name === name)
  const [origin, keys] = await Promise.all([findOrigin(folder, context.environment), project.readKeys()])
  const stack = chooseStack({ ...project, origin, keys }, stacks, naming)
  if (stack && stack.Name !== name) context.stderr.write(`Using stack ${escapeControls(stack.Name)}\n`)
  return stack
}

export const hasServices = ({ Services }: StackJson): boolean => Services.length > 0

const inCommand: Naming = () => 'in the command'

/** The stack of this directory: one that runs, else one that was removed, else the one that `skep deploy` would create. */
export async function findStackName(context: Context): Promise<string> {
  const command = `skep ${context.command ?? ''}`
  const project = await findLocalProject(context)
  const refuse = (): never => {
    throw invalid(`'${command}' requires the name of a stack, because no Compose file in ${project.folder} gives one`)
  }
  // A command that lacks its argument gets that error from any daemon.
  const stacks = await context.api.stacks.list().catch((thrown: unknown) => {
    if (project.name === '') refuse()
    throw thrown
  })
  const running = stacks.filter(hasServices)
  const stack =
    (await findOwnStack(context, project, running, inCommand)) ??
    (running.length < stacks.length ? await findOwnStack(context, project, stacks, inCommand) : undefined)
  return stack?.Name ?? (project.name || refuse())
}

/** The running stack of these files, if they give it no name. A script whose argument is empty by mistake creates none. */
export async function findStackOfFiles(
  context: Context,
  files: readonly string[],
  envFiles: readonly string[],
): Promise<string | undefined> {
  if (files.includes('-')) return undefined
  const nounFlags = { value: { ...rootFlags(context), file: files, 'env-file': envFiles } }
  const project = await findLocalProject(Object.create(context, { nounFlags }) as Context)
  if (project.source !== 'directory' || project.name === '') return undefined
  const stacks = await context.api.stacks.list().catch(() => [])
  return (await findOwnStack(context, project, stacks.filter(hasServices), inCommand))?.Name
}
