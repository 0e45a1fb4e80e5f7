import { listSome } from '#base/list-some.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import { groupByRuntime } from '#engine/containers/life/installed-programs.js'
import type { OciRuntimes } from '#engine/runtime/oci-runtimes.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/** One finding for each runtime that has running containers, and is no longer installed. */
export function runtimeFindings(
  runtimes: Pick<OciRuntimes, 'isInstalled' | 'hasSpare'>,
  containers: readonly Container[],
): Finding[] {
  return [...groupByRuntime(containers)]
    .filter(([name]) => !runtimes.isInstalled(name))
    .map(([name, users]) => {
      const hasSpare = runtimes.hasSpare(name)
      const effect = hasSpare
        ? "They use skep's copy of it, which gets no security updates."
        : 'Their health checks and "exec" do not work.'
      return {
        Check: 'runtime',
        Level: hasSpare ? 'warning' : 'problem',
        Message: `${name} is no longer installed, and has started ${describeContainers(users)}. ${effect}`,
        Remedy: `Restart them with "skep service restart SERVICE" or "skep restart CONTAINER", or install ${name} again.`,
        Code: 'program-missing',
        Key: `runtime/${name}`,
      }
    })
}

/** Tasks are named by their service. */
export function describeContainers(containers: readonly Container[]): string {
  const names = containers.map(({ name, record }) => record.config.Labels?.[TaskLabel.serviceName] ?? name)
  return listSome([...new Set(names)].sort())
}

/** A missing program is a problem while the host relies on it. `inUse` says that by its key in the list of programs. */
export function raiseIfInUse(finding: Finding, inUse: Readonly<Record<string, () => boolean>>): Finding {
  const isInUse = finding.Code === 'program-missing' && inUse[finding.Key ?? '']?.()
  return isInUse ? { ...finding, Level: 'problem' } : finding
}
