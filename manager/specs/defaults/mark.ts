import type { ServiceSpec } from '#model/service.js'
import { withNotedFacts } from '#model/services/service-defaults.js'
import { stackLabel } from '#model/stacks/stack.js'
import { hasDefaults } from '../../stacks/rules/defaults.js'
import type { ReadTx } from '../../store/store.js'

/** Any spec may arrive with noted facts. For work before its admission, it has `defaults` only if it is going to keep them. */
export function withMarkOfStack(tx: ReadTx, spec: ServiceSpec, getsDefaults = false): ServiceSpec {
  const { defaults: _, ...plain } = spec
  return getsDefaults || hasDefaults(tx, spec.labels[stackLabel]) ? withNotedFacts(spec, {}) : plain
}
