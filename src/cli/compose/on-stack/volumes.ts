import type { DeployedStack } from './deployed.js'

/** The volumes that the stack defines, on whichever node they are. */
export function listStackVolumes({ json, services }: DeployedStack): { name: string; driver: string }[] {
  const mounts = [...services.values()].flatMap(({ Spec }) => Spec?.TaskTemplate?.ContainerSpec?.Mounts ?? [])
  return json.Volumes.flatMap((name) => {
    const mount = mounts.find(({ Source }) => Source === name)
    return mount ? { name, driver: mount.VolumeOptions?.DriverConfig?.Name || 'local' } : []
  })
}
