import type { IdMapping, IdRange } from '#model/containers/id-mapping.js'
import type { OciIdMapping, OciLinux } from './spec.js'

/** The source of a namespace: a new one, the host's, or the namespace of another process (a file). */
export type NamespaceChoice = 'own' | 'host' | { path: string }

export interface NamespaceInput {
  network: NamespaceChoice
  pid: NamespaceChoice
  ipc: NamespaceChoice
  uts: NamespaceChoice
  cgroup: NamespaceChoice
  /** The user namespace, unless it is the host's. */
  user?: { path: string; mapping: IdMapping }
}

/** The namespaces of a container. The mount namespace is always its own. */
export function namespaces(input: NamespaceInput): OciLinux['namespaces'] {
  const list: OciLinux['namespaces'] = [{ type: 'mount' }]
  for (const type of ['network', 'pid', 'ipc', 'uts', 'cgroup'] as const) {
    const choice = input[type]
    if (choice === 'host') continue
    list.push(choice === 'own' ? { type } : { type, path: choice.path })
  }
  if (input.user) list.push({ type: 'user', path: input.user.path })
  return list
}

/** Runtimes need the ids of a user namespace although they do not make it. */
export function idMappings({ user }: NamespaceInput): Pick<OciLinux, 'uidMappings' | 'gidMappings'> {
  return user ? { uidMappings: user.mapping.uids.map(ociRange), gidMappings: user.mapping.gids.map(ociRange) } : {}
}

const ociRange = ({ inside, outside, count }: IdRange): OciIdMapping => ({
  containerID: inside,
  hostID: outside,
  size: count,
})
