import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { ImageSummary } from '#model/engine-api/image.js'
import type { Network } from '#model/engine-api/network.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { Volume } from '#model/engine-api/volume.js'
import type { DockerContents } from '#model/hosts/docker-contents.js'
import type { RemovalFacts } from '#model/hosts/docker-removal.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import type { EngineApi } from '#client/engine.js'
import { inTime, type Member } from '../hosts.js'
import { readHostJournal } from '../journal.js'
import { isPlain } from '../volumes.js'

/** The node reads the time of each file in Docker's volumes. */
const factsTimeoutMs = 600_000

interface EngineSurvey {
  info: SystemInfo
  images: ImageSummary[]
  networks: Network[]
}

/** Both engines of one host. */
export interface HostSurvey {
  host: Member
  facts: RemovalFacts
  /** The host's own journal. */
  entries: Entry[]
  skep: EngineSurvey & { volumes: Volume[] }
  contents: DockerContents
  /** Only if dockerd answers. */
  docker?: EngineSurvey
}

/** Never starts a stopped dockerd. `dockerRoot` counts only while it is stopped. Throws if the host does not answer. */
export async function surveyHost(clock: Clock, host: Member, dockerRoot: string | undefined): Promise<HostSurvey> {
  const contents = await inTime(clock, host.skep.system.readDocker(host.socket))
  const docker = contents.State === 'running' ? await inTime(clock, surveyEngine(host.docker)) : undefined
  const DockerRoot = docker?.info.DockerRootDir ?? dockerRoot
  const asked = host.run({
    Kind: 'check-removal',
    ...(DockerRoot !== undefined && { DockerRoot }),
    ...(docker && { Volumes: contents.Volumes.filter(isPlain).map(({ Name = '' }) => Name) }),
  })
  const facts = await withTimeout(clock, factsTimeoutMs, asked, () => unavailable('it has not answered for 10 minutes'))
  const [entries, skep, volumes] = await inTime(
    clock,
    Promise.all([readHostJournal(host), surveyEngine(host.skep), host.skep.volumes.list()]),
  )
  return { host, facts, entries, skep: { ...skep, volumes }, contents, ...(docker && { docker }) }
}

async function surveyEngine(api: EngineApi): Promise<EngineSurvey> {
  const [info, images, networks] = await Promise.all([api.system.info(), api.images.list(), api.networks.list()])
  return { info, images, networks }
}
