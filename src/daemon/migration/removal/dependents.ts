import { TaskLabel } from '#agent/executor/container-spec.js'
import { listAddressesIn, type Dependent, type HostPath } from '#model/hosts/docker-removal.js'
import { unitOfContainer } from '#model/hosts/moved-containers.js'
import { resolveSocket } from '#node/migration-record.js'
import type { RemovalDeps } from './removal-facts.js'

/** The containers, volumes and settings of this host's skepd, with the paths and addresses that they use. */
export async function listDependents(
  { config, parts: { db, engine, volumes } }: RemovalDeps,
  locate: (path: string) => Promise<HostPath>,
): Promise<Dependent[]> {
  const dependents: Dependent[] = []
  const add = async (named: Pick<Dependent, 'Name' | 'Image'>, paths: string[], settings: unknown): Promise<void> => {
    const Paths: HostPath[] = []
    for (const path of new Set(paths)) Paths.push(await locate(path))
    dependents.push({ ...named, Paths, Addresses: listAddressesIn(settings) })
  }
  for (const { name, isOver, record } of engine.all()) {
    const { Labels: labels } = record.config
    const service = labels?.[TaskLabel.serviceName]
    // An ended task never starts again, and may have an outdated spec.
    if (service !== undefined && isOver) continue
    const binds = record.mounts
      .filter(({ type }) => type === 'bind')
      .map(({ source }) => resolveSocket(db, unitOfContainer(name, labels), source))
    await add({ Name: service ?? name, Image: record.imageRef }, binds, [record.config, record.hostConfig])
  }
  for (const name of volumes.listLabels().keys()) {
    const bound = volumes.boundPathOf(name)
    if (bound !== undefined) await add({ Name: `The volume ${name}` }, [bound], '')
  }
  for (const [flag, value] of Object.entries(config)) {
    const texts = [value].flat().filter((one): one is string => typeof one === 'string')
    // A path is the whole value, follows a name as in `--add-runtime`, or is a string in its JSON.
    const paths = texts.flatMap((text) => /^\/.*|(?<=^[^=]+=)\/.*|(?<="path":")\/[^"]*/.exec(text)?.[0] ?? [])
    if (texts.length > 0) await add({ Name: `skepd's setting ${flag}` }, paths, texts)
  }
  return dependents
}
