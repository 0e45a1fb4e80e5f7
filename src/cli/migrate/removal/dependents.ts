/** Finds the parts of skep that depend on Docker's files, socket or addresses. */
import { posix } from 'node:path'
import type { Network } from '#model/engine-api/network.js'
import { isDockersProgram, type Dependent } from '#model/hosts/docker-removal.js'
import { isSameSocket } from '#model/hosts/migration.js'
import { describeDockerBind } from '../workload-checks.js'
import type { HostSurvey } from './survey-host.js'
import type { Verdict } from './verdict.js'

/** Besides its data directory. See "Uninstall Docker Engine" in Docker's manual, and the files of its packages. */
const dockersFolders = [
  ...['/var/lib/containerd', '/etc/docker', '/etc/containerd', '/run/docker', '/run/containerd'],
  ...['/usr/lib/docker', '/usr/libexec/docker'],
]
/** The default addresses of docker0 and docker_gwbridge, assumed if Docker cannot be asked. */
const usualGateways = ['172.17.0.1', '172.18.0.1']

const isWithin = (folder: string, path: string): boolean =>
  `${posix.normalize(path)}/`.replace(/^\/var\/run\//, '/run/').startsWith(`${folder}/`)

export function checkDependents(dependents: readonly Dependent[], survey: HostSurvey, verdict: Verdict): void {
  const own = listGateways(survey.skep.networks)
  const dockers = survey.docker ? listGateways(survey.docker.networks) : usualGateways
  for (const dependent of dependents) {
    const { Name: name, Image: image, Paths: paths, Addresses: addresses } = dependent
    for (const { Path: path, Real: real } of paths) {
      const fault = checkPath(dependent, path, survey) ?? checkPath(dependent, real, survey)
      if (fault !== undefined) verdict.breaks.push(fault)
      else if (image !== undefined && holdsSocket(path, survey))
        verdict.note.push(`${name} binds ${path}, which has Docker's socket. It breaks if it uses that socket.`)
    }
    for (const address of addresses.filter((one) => dockers.includes(one) && !own.includes(one)))
      verdict.breaks.push(
        `${name} names ${address}, this host's address on a bridge of Docker. Use another address of the host, or host-gateway.`,
      )
  }
}

function checkPath({ Name: name, Image: image }: Dependent, path: string, survey: HostSurvey): string | undefined {
  const { host, facts, skep } = survey
  const roots = [facts.DockerRoot.Path, facts.DockerRoot.Real]
  if (isSameSocket(path, host.socket))
    return facts.ServesSocket ? undefined : `${name} uses Docker's socket ${path}. Give it skep's socket instead.`
  if (isDockersProgram(path))
    return `${name} uses ${path}, which is removed with Docker. Give it a copy of that program.`
  const dockerRoot = roots.find((root) => isWithin(root, path))
  const skepRoot = skep.info.DockerRootDir ?? ''
  const bind = dockerRoot && image !== undefined && describeDockerBind({ name, image }, path, { dockerRoot, skepRoot })
  if (bind) return `${bind}.`
  const folder = dockerRoot ?? dockersFolders.find((one) => isWithin(one, path))
  return folder && `${name} uses ${path}, which is in Docker's directory ${folder}. Move it out of there.`
}

function holdsSocket(folder: string, { host, facts }: HostSurvey): boolean {
  return !facts.ServesSocket && isSameSocket(posix.join(folder, posix.basename(host.socket)), host.socket)
}

/** Docker leaves out the gateway of its default bridge until its first restart. It is the subnet's first address. */
function listGateways(networks: readonly Network[]): string[] {
  return networks
    .filter(({ Driver }) => Driver === 'bridge')
    .flatMap(({ IPAM }) => IPAM?.Config ?? [])
    .map(({ Gateway, Subnet = '' }) => Gateway || Subnet.replace(/(\d+)\/\d+$/, (_, last) => String(Number(last) + 1)))
}
