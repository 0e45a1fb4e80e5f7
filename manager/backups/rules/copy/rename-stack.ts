import type { StackDescription, StackObjects } from '#model/backups/stack-backup.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { httpLabel, httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import { isPredefinedNetwork } from '#model/network.js'
import type { Annotations } from '#model/object.js'
import type { ConfigSpec } from '#model/secret.js'
import type { NetworkAttachmentConfig, ServiceSpec } from '#model/service.js'
import { currentNameOf } from '#model/services/file-version.js'
import { containerNameOf } from '#model/stacks/container-name.js'
import { checkStackName, shortName, stackLabel } from '#model/stacks/stack.js'
import { CopyVolumes, type CopyVolume } from './copy-volumes.js'
import { CopyNames, pinTemplate } from './names.js'

export interface RenamedStack {
  /** The copy defines all of them, so none is external. */
  objects: StackObjects
  /** By the names of the sources in the backup. Bound directories are volumes too. */
  volumes: Map<string, CopyVolume>
  /** The names of the copy's services, by those of the original's. */
  services: Map<string, string>
}

type Kind = 'services' | 'networks' | 'secrets' | 'configs'

/** Services and networks may have 63 characters, and secrets and configs 64. */
const nameLengthMax = 63

/** Gives all objects and data of a backup the names of another stack. Throws `invalid` for a name that cannot be used. */
export function renameStack(description: StackDescription, copy: string): RenamedStack {
  checkStackName(copy)
  return new Renaming(description, copy).run()
}

/** The copy's deployers can read all its secrets. So it gets none that was only lent to the original for its backups. */
function listCopiedSecrets({ stack, objects: { services, secrets } }: StackDescription): StackObjects['secrets'] {
  const used = services.flatMap(({ labels, task }) => [
    ...(task.container?.secrets.map(({ name }) => name) ?? []),
    ...httpRoutesOf(labels).flatMap(secretsOf),
  ])
  return secrets.filter(({ name, labels }) => labels[stackLabel] === stack || used.includes(name))
}

class Renaming {
  private readonly objects: StackObjects
  private readonly names: Record<Kind, Map<string, string>>
  private readonly volumes: CopyVolumes

  constructor(
    description: StackDescription,
    private readonly copy: string,
  ) {
    const { stack, objects } = description
    const networks = objects.networks.filter((spec) => !isPredefinedNetwork({ spec }))
    this.objects = { ...objects, networks, secrets: listCopiedSecrets(description) }
    const nameAll = (kind: Kind): Map<string, string> => {
      const old = this.objects[kind].map(({ name }) => name).sort()
      const names = new CopyNames(stack, copy, nameLengthMax, old)
      return new Map(old.map((name) => [name, names.of(name, shortName(stack, currentNameOf(name)))]))
    }
    this.names = {
      services: nameAll('services'),
      networks: nameAll('networks'),
      secrets: nameAll('secrets'),
      configs: nameAll('configs'),
    }
    this.volumes = new CopyVolumes(description, copy)
  }

  run(): RenamedStack {
    const { services, networks, secrets, configs, completed } = this.objects
    const objects = {
      ...this.objects,
      services: services.map((spec) => this.renameService(spec)),
      networks: networks.map((spec) => this.rename('networks', spec)),
      secrets: secrets.map((spec) => this.renameFile('secrets', spec)),
      configs: configs.map((spec) => this.renameFile('configs', spec)),
      external: [],
      completed: completed.map((name) => this.nameOf('services', name)),
    }
    return { objects, volumes: this.volumes.list(), services: this.names.services }
  }

  private nameOf(kind: Kind, name: string): string {
    return this.names[kind].get(name) ?? name
  }

  private rename<T extends Annotations>(kind: Kind, spec: T): T {
    return { ...spec, name: this.nameOf(kind, spec.name), labels: { ...spec.labels, [stackLabel]: this.copy } }
  }

  /** A template that several services share gives each of them its new name, which leads to it too. */
  private renameFile<T extends ConfigSpec>(kind: 'secrets' | 'configs', spec: T): T {
    const [user, other] = this.objects.services.filter(({ task }) =>
      task.container?.[kind].some(({ name }) => name === spec.name),
    )
    if (!spec.templating || !user || other) return this.rename(kind, spec)
    return { ...this.rename(kind, spec), data: Buffer.from(pinTemplate(Buffer.from(spec.data).toString(), user)) }
  }

  private renameService(spec: ServiceSpec): ServiceSpec {
    const { task, before } = spec
    const next = this.rename('services', { ...spec, labels: this.renameRouteSecrets(spec.labels), networks: [] })
    const networks = task.networks.length > 0 ? task.networks : spec.networks
    return {
      ...next,
      task: {
        ...task,
        networks: networks.map((network) => this.renameAttachment(network, spec)),
        ...(task.container && { container: this.renameContainer(task.container, spec) }),
      },
      ...(before && {
        before: {
          dependsOn: before.dependsOn.map((one) => ({ ...one, service: this.nameOf('services', one.service) })),
          preStart: before.preStart.map((hook) => ({ ...hook, env: hook.env.map((line) => pinTemplate(line, spec)) })),
        },
      }),
    }
  }

  private renameRouteSecrets(labels: ServiceSpec['labels']): ServiceSpec['labels'] {
    const secrets = httpRoutesOf(labels).flatMap(secretsOf)
    const routes = labels[httpLabel]?.replaceAll(/(?<=\b(?:basic-auth|cert)=)[\w.-]+/g, (value) =>
      secrets.includes(value) ? this.nameOf('secrets', value) : value,
    )
    return routes === undefined ? labels : { ...labels, [httpLabel]: routes }
  }

  /** The original's names become aliases, because settings and data have them. `tasks.NAME` and `NAME.1` follow. */
  private renameAttachment(attachment: NetworkAttachmentConfig, spec: ServiceSpec): NetworkAttachmentConfig {
    const target = this.names.networks.get(attachment.target)
    if (target === undefined) return attachment
    const names = [...attachment.aliases, spec.name, containerNameOf(spec) ?? spec.name]
    const qualified = names.flatMap((name) => (name.includes('.') ? [] : `${name}.${attachment.target}`))
    return { ...attachment, target, aliases: [...new Set([...names, ...qualified])] }
  }

  private renameContainer(container: ContainerSpec, spec: ServiceSpec): ContainerSpec {
    // An id would lead to the original's file.
    const renameFiles = (kind: 'secrets' | 'configs') =>
      container[kind].map((reference) => ({ ...reference, id: '', name: this.nameOf(kind, reference.name) }))
    return {
      ...container,
      labels: { ...container.labels, [stackLabel]: this.copy },
      hostname: pinTemplate(container.hostname, spec),
      env: container.env.map((line) => pinTemplate(line, spec)),
      mounts: container.mounts.map((mount) => this.volumes.rename(mount, spec)),
      secrets: renameFiles('secrets'),
      configs: renameFiles('configs'),
    }
  }
}
