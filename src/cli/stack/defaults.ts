import { kindOf } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'

/** Whether a deployment of the stack has the defaults of `skep deploy`: it asks for them, or the stack has them. */
export async function findHasDefaults(api: EngineApi, stack: string, isAsked = false): Promise<boolean> {
  if (isAsked) return true
  try {
    return (await api.stacks.inspect(stack)).Defaults === true
  } catch (thrown) {
    // The stack is new, or the daemon or an authorization plugin knows only Docker's routes.
    if (['notFound', 'unsupported', 'forbidden'].includes(kindOf(thrown))) return false
    throw thrown
  }
}
