import type { Control } from '#model/control.js'
import type { FileReference } from '#model/containers/container-spec.js'
import type { ServiceSpec } from '#model/service.js'
import type { SimCluster } from './cluster.js'
import { withContainer } from './specs.js'

export const files = [
  { kind: 'secret', name: 'key' },
  { kind: 'secret', name: 'token' },
  { kind: 'config', name: 'settings' },
] as const
type File = (typeof files)[number]

/** These services get every secret and config that exists when a user writes their spec. */
const readers = new Set(['web', 'db', 'batch', 'agent'])

/** The actions that users take on secrets and configs. */
export class FileUsers {
  constructor(
    private readonly cluster: SimCluster,
    private readonly attempt: (what: string, work: () => Promise<unknown>) => void,
  ) {}

  begin(control: Control): void {
    for (const file of files) this.create(control, file)
  }

  act(control: Control): void {
    const { rng } = this.cluster
    const file = this.cluster.pick(files) as File
    const dice = rng.below(100)
    if (dice < 30) this.create(control, file)
    else if (dice < 85) this.change(control, file)
    else
      this.attempt(`remove ${file.kind} ${file.name}`, () =>
        file.kind === 'secret' ? control.removeSecret(file.name) : control.removeConfig(file.name),
      )
  }

  private create(control: Control, { kind, name }: File): void {
    const spec = { name, labels: {}, data: this.content() }
    this.attempt(`create ${kind} ${name}`, () =>
      kind === 'secret' ? control.createSecret(spec) : control.createConfig(spec),
    )
  }

  /** Gives the name to new content, or to the content of an earlier version. Services that use it are updated. */
  private change(control: Control, { kind, name }: File): void {
    const data = this.content()
    const content = { exceptServices: [] }
    this.attempt(`change ${kind} ${name} to ${String(data[0])}`, async () => {
      if (kind === 'secret') {
        const { id, meta, spec } = await control.getSecret(name)
        await control.updateSecret(id, meta.version, { ...spec, data }, content)
      } else {
        const { id, meta, spec } = await control.getConfig(name)
        await control.updateConfig(id, meta.version, { ...spec, data }, content)
      }
    })
  }

  private content(): Uint8Array {
    return new Uint8Array([1 + this.cluster.rng.below(4)])
  }
}

/** The spec with references to all secrets and configs, if the service reads them. */
export async function withFiles(control: Control, spec: ServiceSpec): Promise<ServiceSpec> {
  if (!readers.has(spec.name)) return spec
  const referencesTo = (found: readonly { id: string; spec: { name: string } }[]): FileReference[] =>
    found.flatMap(({ id, spec: { name } }) => (files.some((file) => file.name === name) ? referenceTo(name, id) : []))
  const secrets = referencesTo(await control.listSecrets())
  return withContainer(spec, { secrets, configs: referencesTo(await control.listConfigs()) })
}

/** As `withFiles`, for a deployment, whose specs name the files. */
export function withFileNames(spec: ServiceSpec): ServiceSpec {
  const named = (wanted: File['kind']): FileReference[] =>
    files.flatMap(({ kind, name }) => (kind === wanted ? referenceTo(name, '') : []))
  return readers.has(spec.name) ? withContainer(spec, { secrets: named('secret'), configs: named('config') }) : spec
}

function referenceTo(name: string, id: string): FileReference {
  return { id, name, file: { name, uid: '0', gid: '0', mode: 0o444 } }
}
