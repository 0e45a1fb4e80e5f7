import type { StackObjects } from '#model/backups/stack-backup.js'
import type { ContainerSpec, MountSpec } from '#model/containers/container-spec.js'
import { httpLabel, httpRoutesOf, secretsOf } from '#model/http/http-route.js'
import type { Annotations } from '#model/object.js'
import type { ConfigSpec } from '#model/secret.js'
import type { NetworkAttachmentConfig, ServiceSpec } from '#model/service.js'
import { containerNameOf } from '#model/stacks/container-name.js'
import type { CopiedName } from '#model/stacks/stack-seal.js'
import { stackLabel } from '#model/stacks/stack.js'
import { pinTemplate } from './names.js'

export type ObjectKind = CopiedName['kind']
type Objects = Pick<StackObjects, ObjectKind>

/** Moves specs into a copy, with all their references to each other. An object for which no name is found keeps its own. */
export class ObjectRenamer {
  constructor(
    private readonly copy: string,
    private readonly findName: (kind: ObjectKind, name: string) => string | undefined,
    private readonly renameMount: (mount: MountSpec, service: ServiceSpec) => MountSpec,
  ) {}

  renameAll({ services, networks, secrets, configs }: Objects): Objects {
    return {
      services: services.map((spec) => this.renameService(spec)),
      networks: networks.map((spec) => this.rename('networks', spec)),
      secrets: secrets.map((spec) => this.renameFile('secrets', spec, services)),
      configs: configs.map((spec) => this.renameFile('configs', spec, services)),
    }
  }

  nameOf(kind: ObjectKind, name: string): string {
    return this.findName(kind, name) ?? name
  }

  private rename<T extends Annotations>(kind: ObjectKind, spec: T): T {
    return { ...spec, name: this.nameOf(kind, spec.name), labels: { ...spec.labels, [stackLabel]: this.copy } }
  }

  /** A template that several services share gives each of them its new name, which leads to it too. */
  private renameFile<T extends ConfigSpec>(kind: 'secrets' | 'configs', spec: T, services: ServiceSpec[]): T {
    const [user, other] = services.filter(({ task }) => task.container?.[kind].some(({ name }) => name === spec.name))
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
    const target = this.findName('networks', attachment.target)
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
      mounts: container.mounts.map((mount) => this.renameMount(mount, spec)),
      secrets: renameFiles('secrets'),
      configs: renameFiles('configs'),
    }
  }
}
