/* A stack of `skep deploy` means what its file means to Compose. A service keeps what it has, if a change would restart it. */
import type { Service } from '#compose/specification.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import { scopedName } from '../names.js'
import type { Target } from '../settle-images.js'
import { quoteBraces } from './braces.js'
import { mountApiSocket, redirectDockerSocket } from './docker-socket.js'
import { setRestartRule } from './restart-rule.js'
import { passTmpfsOptions } from './tmpfs.js'

/** Changes the specs where Compose and Swarm read a file differently. Returns sentences for the plan. */
export async function applyComposeMeaning(
  context: Context,
  { stack, isCopy }: { stack: string; isCopy: boolean },
  file: StackFile,
  targets: readonly Target[],
): Promise<string[]> {
  const services = new Map<string | undefined, Service>(
    Object.entries(file.services).map(([key, service]) => [scopedName(stack, key), service]),
  )
  const notes: string[] = []
  for (const { spec, present } of targets) {
    const service = services.get(spec.Name) ?? {}
    setRestartRule(spec, service, present?.Spec)
    notes.push(
      ...quoteBraces(spec, present?.Spec),
      ...passTmpfsOptions(spec, service, present?.Spec),
      // A sealed copy gets no socket.
      ...(isCopy ? [] : await redirectDockerSocket(context, file, { spec, present })),
      ...(isCopy ? [] : mountApiSocket(service, { spec, present })),
    )
  }
  return notes
}
