/* A stack of `skep deploy` means what its file means to Compose. The deployed services decide only what the plan mentions. */
import type { Service } from '#compose/specification.js'
import type { StackFile } from '../load.js'
import { scopedName } from '../names.js'
import type { Target } from '../settle-images.js'
import { quoteBraces } from './braces.js'
import { mountApiSocket, redirectDockerSocket } from './docker-socket.js'
import { setRestartRule } from './restart-rule.js'
import { passTmpfsOptions } from './tmpfs.js'

/** Changes the specs where Compose and Swarm read a file differently. Returns sentences for the plan. */
export function applyComposeMeaning(
  { stack, isCopy }: { stack: string; isCopy: boolean },
  file: StackFile,
  targets: readonly Target[],
): string[] {
  const services = new Map<string | undefined, Service>(
    Object.entries(file.services).map(([key, service]) => [scopedName(stack, key), service]),
  )
  const notes: string[] = []
  for (const { spec, present } of targets) {
    const service = services.get(spec.Name) ?? {}
    setRestartRule(spec, service)
    passTmpfsOptions(spec, service)
    notes.push(
      ...quoteBraces(spec, present?.Spec),
      // A sealed copy gets no socket.
      ...(isCopy ? [] : redirectDockerSocket(file, { spec, present })),
      ...(isCopy ? [] : mountApiSocket(service, { spec, present })),
    )
  }
  return notes
}
