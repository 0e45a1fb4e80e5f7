import type { ServiceSpec } from '#model/service.js'

const isDefault = (isolation: string | undefined): boolean => isolation === '' || isolation === 'default'

/**
 * The spec with the stored word for the default isolation. Answers say `default` for both words, as Docker's do. To the
 * managers, the words differ: a client that sends back what it read would replace every
 * task.
 */
export function withIsolationOf(stored: ServiceSpec | undefined, spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task
  const isolation = stored?.task.container?.isolation
  if (!container || isolation === undefined || !isDefault(isolation) || !isDefault(container.isolation)) return spec
  return { ...spec, task: { ...spec.task, container: { ...container, isolation } } }
}
