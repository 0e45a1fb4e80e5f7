/** The operations of all stacks. The shell keeps them current, so that every page has them. */
import { computed, signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import type { Health } from '#model/monitoring/health.js'
import type { StackOperationsJson } from '#model/stacks/stack-operations.js'
import { useCall } from '../live/hooks.js'

const everyMs = 1_000

export const operations = signal<readonly StackOperationsJson[]>([])
/** True until the first call has ended, with or without an answer. */
export const isLoading = signal(true)
const refreshes = signal(0)

export const removedStacks = computed(() => operations.value.filter(({ Removed }) => Removed))

/** It changes when an operation ends, or a stack gains or loses a moment. */
export const operationsVersion = computed(() =>
  operations.value.map(({ Last, MomentsVersion }) => `${Last?.ID} ${MomentsVersion}`).join(),
)

export const operationsOf = (stack: string): StackOperationsJson | undefined =>
  operations.value.find(({ Stack }) => Stack === stack)

/** Running tasks must not make a stack look settled while it is being restored. */
export function withRestore(stack: string, health: Health): Health {
  const isRestoring = operationsOf(stack)?.Running.some(({ Kind }) => Kind === 'restore' || Kind === 'copy')
  return isRestoring && health.tone !== 'bad' ? { tone: 'busy', label: 'restoring' } : health
}

/** For the page that has just begun or ended an operation. */
export function refreshOperations(): void {
  refreshes.value++
}

/** Returns why the operations are not current. */
export function useLiveOperations(): string | undefined {
  const { value, error } = useCall('stack.operations', undefined, { everyMs, version: refreshes.value })
  useEffect(() => {
    // An equal answer must not draw the pages again.
    if (value && JSON.stringify(value) !== JSON.stringify(operations.peek())) operations.value = value
    isLoading.value = !value && error === undefined
  }, [value, error])
  useEffect(() => () => void (operations.value = []), [])
  return error
}
