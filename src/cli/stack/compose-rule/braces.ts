import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { quoteForeignBraces } from '#model/services/template-quoting.js'

/** Makes text of each `{{` that uses no field of a task. Returns sentences about the values that `present` lacks. */
export function quoteBraces(spec: ServiceSpec, present: ServiceSpec | undefined): string[] {
  const known = new Set<string>()
  if (present) mapTemplates(structuredClone(present), (value) => (known.add(value), value))
  const notes = new Set<string>()
  mapTemplates(spec, (value, where) => {
    const { template, hasUnknownField } = quoteForeignBraces(value)
    if (hasUnknownField && !known.has(template))
      notes.add(`${spec.Name} gets the braces in ${where} as text, because they name no field that a task has`)
    return template
  })
  return [...notes]
}

/** Replaces each value that nodes fill in. `where` leaves the value out, because it may be a password. */
function mapTemplates(spec: ServiceSpec, replace: (value: string, where: string) => string): void {
  const { ContainerSpec: container = {} } = spec.TaskTemplate ?? {}
  for (const holder of [container, ...(spec.Skep?.PreStart ?? [])])
    if (holder.Env) holder.Env = holder.Env.map((line) => replace(line, `the variable ${line.split('=', 1)[0]}`))
  if (container.Hostname) container.Hostname = replace(container.Hostname, 'its hostname')
  for (const mount of container.Mounts ?? []) {
    const inMount = (value: string): string => replace(value, 'a mount')
    const inValues = (record: Record<string, string>): Record<string, string> =>
      Object.fromEntries(Object.entries(record).map(([key, value]) => [key, inMount(value)]))
    if (mount.Source) mount.Source = inMount(mount.Source)
    if (mount.Target) mount.Target = inMount(mount.Target)
    const { VolumeOptions: volume } = mount
    if (volume?.Labels) volume.Labels = inValues(volume.Labels)
    if (volume?.DriverConfig?.Options) volume.DriverConfig.Options = inValues(volume.DriverConfig.Options)
  }
}
