import { autoscaleOfSpec } from '#client/service-updates.js'
import { awakeReplicasMin } from '#model/services/autoscale.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { withSettingFlags } from '../../options/setting-flags.js'

/** Applies the flags that set labels of the service or its containers. They take precedence over `--label`. */
export function applySettingFlags(
  spec: ServiceSpec,
  values: Readonly<Record<string, unknown>>,
  given: ReadonlySet<string>,
): void {
  const container = ((spec.TaskTemplate ??= {}).ContainerSpec ??= {})
  const [autoscale, mode] = [autoscaleOfSpec(spec), spec.Mode?.Replicated]
  spec.Labels = withSettingFlags('service', spec.Labels, values, given)
  const containerLabels = withSettingFlags('container', container.Labels, values, given)
  if (container.Labels || Object.keys(containerLabels).length > 0) container.Labels = containerLabels
  // Without its label, nothing would wake a sleeping service.
  if (autoscale && !autoscaleOfSpec(spec) && mode && !mode.Replicas && !given.has('replicas'))
    mode.Replicas = awakeReplicasMin(autoscale)
}
