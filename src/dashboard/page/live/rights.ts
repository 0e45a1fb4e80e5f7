/** What the pages offer. The daemon enforces the rights, and sends a user only the objects of their stacks. */
import { computed } from '@preact/signals'
import { isReadOnly } from '../settings.js'
import { host } from './state.js'

const role = computed(() => host.value?.user?.role ?? 'admin')

export const isAdmin = computed(() => role.value === 'admin')
export const isViewer = computed(() => role.value === 'viewer')
export const mayDeploy = computed(() => !isReadOnly && !isViewer.value)
