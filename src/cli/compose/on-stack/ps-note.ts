import { existsSync } from 'node:fs'
import { unlessAborted } from '#base/abort.js'
import { composeFileNames } from '#compose/project.js'
import type { Context } from '../../context.js'
import { findDeployedStack } from './deployed.js'

/** A manager without a quorum must not hold up `skep ps`. */
const lookUpMaxMs = 1_000

/** `skep ps` has only the containers of one host, so it may be empty while the stack of this directory runs. */
export async function pointToStack(context: Context): Promise<void> {
  if (!composeFileNames.some((name) => existsSync(name))) return
  const stack = await unlessAborted(findDeployedStack(context), AbortSignal.timeout(lookUpMaxMs)).catch(() => undefined)
  if (stack)
    context.stderr.write(
      `These are the containers of one host. "${stack.compose} ps" shows ${stack.name} on all nodes, with its version.\n`,
    )
}
