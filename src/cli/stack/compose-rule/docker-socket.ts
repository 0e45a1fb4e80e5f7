import type { Service } from '#compose/specification.js'
import { engineSocketPath, isDockerSocket } from '#model/hosts/engine-socket.js'
import type { StackFile } from '../load.js'
import { readPathSetting, settingText } from '../paths/path-setting.js'
import type { Target } from '../settle-images.js'

/**
 * A program that asks for Docker's socket wants the engine that runs it. The spec names skep's socket, so a deployer needs
 * the grant for that. Returns sentences for the plan.
 */
export function redirectDockerSocket(file: StackFile, { spec, present }: Pick<Target, 'spec' | 'present'>): string[] {
  const notes: string[] = []
  for (const mount of spec.TaskTemplate?.ContainerSpec?.Mounts ?? []) {
    const { Type: type, Source: source = '', Target: target } = mount
    if (type !== 'bind' || !isDockerSocket(source) || readPathSetting(file).get(source) === 'host') continue
    mount.Source = engineSocketPath
    if (!hasSocketAt(present, target))
      notes.push(
        `${spec.Name} gets skep's socket in place of ${source}, and with it full control of its node. For Docker's own, set "${settingText(source, 'host')}"`,
      )
  }
  return notes
}

/** Mounts skep's socket for `use_api_socket`. Returns sentences for the plan. */
export function mountApiSocket(service: Service, { spec, present }: Pick<Target, 'spec' | 'present'>): string[] {
  const container = spec.TaskTemplate?.ContainerSpec
  if (!service.use_api_socket || !container) return []
  const mounts = container.Mounts ?? []
  if (mounts.some(({ Target: target = '' }) => isDockerSocket(target))) return []
  const socket = { Type: 'bind', Source: engineSocketPath, Target: '/var/run/docker.sock' } as const
  container.Mounts = [...mounts, socket]
  if (hasSocketAt(present, socket.Target)) return []
  return [`${spec.Name} gets skep's socket for use_api_socket, and with it full control of its node`]
}

function hasSocketAt(service: Target['present'], target: string | undefined): boolean {
  const mounts = service?.Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? []
  return mounts.some(({ Source, Target }) => Source === engineSocketPath && Target === target)
}
