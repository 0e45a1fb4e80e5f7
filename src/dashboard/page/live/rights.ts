/** What the pages offer. The daemon enforces the rights, and sends a user only the objects of their stacks. */
import { computed } from '@preact/signals'
import type { RefusalsJson } from '#model/access/grant.js'
import { isReadOnly } from '../settings.js'
import { useCall } from './hooks.js'
import { host } from './state.js'

/** No stream reports a change of grants. */
const refusalsEveryMs = 5_000

const role = computed(() => host.value?.user?.role ?? 'admin')

export const isAdmin = computed(() => role.value === 'admin')
export const isViewer = computed(() => role.value === 'viewer')
export const mayDeploy = computed(() => !isReadOnly && !isViewer.value)

/** What a deployer lacks grants for. Undefined until the daemon has answered. */
export function useRefusals(kind: 'service' | 'task', id: string, version?: unknown): RefusalsJson | undefined {
  const skip = role.value !== 'deployer'
  const { value } = useCall('stack.refusals', { kind, id }, { everyMs: refusalsEveryMs, version, skip })
  return skip ? {} : value
}
