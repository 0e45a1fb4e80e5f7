import type { EngineApi } from '#client/engine.js'
import { askHosts, type Hosts } from '../ask-hosts.js'
import { defineCall } from '../operation.js'

/** A network without its options and labels, which may hold passwords. */
export interface NetworkFacts {
  id: string
  name: string
  driver: string
  isLocal: boolean
  subnets: string[]
  /** Such as `internal`. */
  traits: string[]
}

/** A secret or config without its content. */
export interface FileFacts {
  id: string
  name: string
  updatedAt: string | undefined
}

export interface ImageFacts {
  id: string
  /** Its tags, or else the repositories from which it was pulled by digest. */
  names: string[]
  bytes: number
  createdMs: number
}

export const resourceOperations = {
  'networks.list': defineCall(
    'read',
    async ({ api }): Promise<NetworkFacts[]> =>
      (await api.networks.list()).map(
        ({ Id = '', Name = '', Driver = '', Scope, IPAM, Ingress, Internal, Attachable }) => ({
          id: Id,
          name: Name,
          driver: Driver,
          isLocal: Scope === 'local',
          subnets: IPAM?.Config?.flatMap(({ Subnet }) => Subnet ?? []) ?? [],
          traits: [Ingress && 'routing mesh', Internal && 'internal', Attachable && 'attachable'].flatMap(
            (trait) => trait || [],
          ),
        }),
      ),
  ),
  'files.list': defineCall('read', async ({ api }, kind: 'secret' | 'config'): Promise<FileFacts[]> => {
    const files = await (kind === 'secret' ? api.secrets : api.configs).list()
    return files.map(({ ID = '', Spec, UpdatedAt }) => ({ id: ID, name: Spec?.Name ?? '', updatedAt: UpdatedAt }))
  }),
  'images.list': defineCall('read', (context, hosts: Hosts) => askHosts(context, hosts, listImages)),
}

async function listImages(api: EngineApi): Promise<{ images: ImageFacts[] }> {
  const images = (await api.images.list()).map(({ Id = '', RepoTags, RepoDigests, Size = 0, Created = 0 }) => ({
    id: Id,
    names: RepoTags?.length ? RepoTags : (RepoDigests ?? []).map((name) => name.replace(/@.*/, '')),
    bytes: Size,
    createdMs: Created * 1000,
  }))
  return { images }
}
