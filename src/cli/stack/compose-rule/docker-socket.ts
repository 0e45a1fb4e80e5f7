import type { Service } from '#compose/specification.js'
import { engineSocketPath, isDockerSocket } from '#model/hosts/engine-socket.js'
import type { Context } from '../../context.js'
import type { StackFile } from '../load.js'
import { readPathSetting, settingText } from '../paths/path-setting.js'
import { wasAlwaysRejected } from '../paths/rejected-service.js'
import type { Target } from '../settle-images.js'

/**
 * A program that asks for Docker's socket wants the engine that runs it. The spec names skep's socket, so a deployer needs
 * the grant for that. A service that has run with Docker's keeps it. Returns sentences for the plan.
 */
export async function redirectDockerSocket(
  context: Context,
  file: StackFile,
  { spec, present }: Pick<Target, 'spec' | 'present'>,
): Promise<string[]> {
  const had = present?.Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? []
  const notes: string[] = []
  for (const mount of spec.TaskTemplate?.ContainerSpec?.Mounts ?? []) {
    const { Type: type, Source: source = '', Target: target } = mount
    if (type !== 'bind' || !isDockerSocket(source) || readPathSetting(file).get(source) === 'host') continue
    if (had.some(({ Source }) => Source === source) && !(await wasAlwaysRejected(context, present?.ID ?? ''))) {
      notes.push(
        `${spec.Name} keeps its bind of ${source}. To be sure of skep's socket, write ${engineSocketPath} as the mount's source`,
      )
      continue
    }
    mount.Source = engineSocketPath
    if (!had.some(({ Source, Target }) => Source === engineSocketPath && Target === target))
      notes.push(
        `${spec.Name} gets skep's socket in place of ${source}, and with it full control of its node. For Docker's own, set "${settingText(source, 'host')}"`,
      )
  }
  return notes
}

/**
 * Mounts skep's socket for `use_api_socket`. A service that runs without it is not restarted for that, and its deployer
 * needs no new grant. Returns sentences for the plan.
 */
export function mountApiSocket(service: Service, { spec, present }: Pick<Target, 'spec' | 'present'>): string[] {
  const container = spec.TaskTemplate?.ContainerSpec
  if (!service.use_api_socket || !container) return []
  const mounts = container.Mounts ?? []
  if (mounts.some(({ Target: target = '' }) => isDockerSocket(target))) return []
  const socket = { Type: 'bind', Source: engineSocketPath, Target: '/var/run/docker.sock' } as const
  const had = present?.Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? []
  if (present && !had.some(({ Source, Target }) => Source === socket.Source && Target === socket.Target))
    return [
      `${spec.Name} keeps running without the socket of use_api_socket. To give it full control of its node, add ${socket.Source}:${socket.Target} to its volumes`,
    ]
  container.Mounts = [...mounts, socket]
  return present ? [] : [`${spec.Name} gets skep's socket for use_api_socket, and with it full control of its node`]
}
