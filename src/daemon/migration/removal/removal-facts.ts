import { kindOf } from '#base/errors.js'
import type { HostPath, RemovalFacts, RemovalQuestion } from '#model/hosts/docker-removal.js'
import { isSameSocket } from '#model/hosts/migration.js'
import { findProgram } from '#engine/runtime/programs.js'
import { hasDockerSnap, listDataRoots, listDockerds, readDataRoot } from '#node/beside-docker/dockerd.js'
import { readDockerRoot } from '#node/migration-record.js'
import type { DaemonConfig } from '../../config.js'
import type { HostParts } from '../../host-parts.js'
import { findBorrowed } from './borrowed.js'
import { listDependents } from './dependents.js'
import { findDockerCalls } from './docker-calls.js'
import { JobFiles } from './job-files.js'
import { readStored } from './stored-in-docker.js'

export interface RemovalDeps {
  config: DaemonConfig
  parts: Pick<HostParts, 'db' | 'engine' | 'networks' | 'programs' | 'volumes'>
  environment: NodeJS.ProcessEnv
}

/** Examines this host for `skep migrate check`, without a request to Docker. Throws if a part of it cannot be read. */
export async function readRemovalFacts(
  deps: RemovalDeps,
  question: RemovalQuestion,
  { socket, signal }: { socket: string; signal: AbortSignal },
): Promise<RemovalFacts> {
  const { config, parts, environment } = deps
  const locate = async (Path: string): Promise<HostPath> => {
    try {
      return { Path, Real: (await parts.engine.context.files.findBelow('/', Path)).path.replace(/^\/*/, '/') }
    } catch (thrown) {
      if (kindOf(thrown) === 'deadline') throw thrown
      return { Path, Real: Path }
    }
  }
  const [dockerd] = listDockerds('/')
  const isInstalled = (await findProgram('dockerd', environment)) !== undefined || hasDockerSnap('/')
  const known = question.DockerRoot ?? (dockerd && (await readDataRoot(dockerd)))
  const [root, ...others] = known === undefined ? await listDataRoots('/', readDockerRoot(parts.db)) : [known]
  const stored = await readStored(root, question.Volumes, environment, signal)
  return {
    Dockerd: dockerd ? 'running' : isInstalled ? 'installed' : 'removed',
    DockerRoot: await locate(root),
    OtherRoots: others,
    ...(stored && { Stored: stored }),
    ServesSocket: config.host.some((host) => isSameSocket(host.replace(/^unix:\/\//, ''), socket)),
    Dependents: await listDependents(deps, locate),
    Jobs: await findDockerCalls(new JobFiles('/', locate)),
    Breaks: await findBorrowed(deps),
  }
}
