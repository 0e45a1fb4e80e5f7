import { kindOf } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { Client } from '#client/client.js'
import { ContainersClient } from '#client/containers.js'
import { ImagesClient } from '#client/images.js'
import { VolumesClient } from '#client/volumes.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { Volume } from '#model/engine-api/volume.js'

/** Docker's engine on this host. */
export class LocalDocker {
  readonly client: Client
  readonly images: ImagesClient
  readonly volumes: VolumesClient
  private readonly containers: ContainersClient

  /** `paused` has the socket for each container that may still be paused, by its id. */
  constructor(
    readonly socket: string,
    private readonly paused: Bucket<string>,
  ) {
    this.client = new Client({ host: `unix://${socket}` })
    this.images = new ImagesClient(this.client)
    this.volumes = new VolumesClient(this.client)
    this.containers = new ContainersClient(this.client)
  }

  findVolume(name: string): Promise<Volume | undefined> {
    return this.volumes.inspect(name).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'notFound') throw thrown
      return undefined
    })
  }

  listRunningUsers(volume: string): Promise<ContainerSummary[]> {
    return this.containers.list({ filters: { volume: [volume] } })
  }

  /** See `TrackedPass`. */
  async interruptWriters(volume: string): Promise<boolean> {
    for (const { Id: id = '', State: state } of await this.listRunningUsers(volume)) {
      if (state !== 'running') continue
      await this.paused.put(id, this.socket)
      const [pause] = await Promise.allSettled([this.containers.pause(id)])
      await this.resume(id)
      if (pause.status === 'rejected') return false
    }
    return true
  }

  async resume(id: string): Promise<void> {
    const paused = await this.containers.list({ filters: { id: [id], status: ['paused'] } })
    if (paused.length > 0) await this.containers.unpause(id)
    await this.paused.delete(id)
  }
}
