/** Finds the objects on a host that only Docker has. */
import { humanSize } from '#base/byte-size.js'
import { listSome } from '#base/list-some.js'
import { isAsideName } from '#model/data/kept-volume.js'
import type { ImageSummary } from '#model/engine-api/image.js'
import { isRunning, nameOfContainer } from '#model/hosts/docker-contents.js'
import { serviceNameLabel } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { movedSuffix, unitOfContainer } from '#model/hosts/moved-containers.js'
import { hasContainerdStore } from '../images.js'
import type { HostSurvey } from './survey-host.js'
import type { Verdict } from './verdict.js'

/** `entries` are those of the swarm's journal, and `skepsVolumes` the names on all hosts, because volumes move. */
export function checkLeftInDocker(
  survey: HostSurvey,
  entries: readonly Entry[],
  skepsVolumes: ReadonlySet<string | undefined>,
  verdict: Verdict,
): void {
  if (survey.docker) {
    checkContainers(survey, verdict)
    checkPluginVolumes(survey, verdict)
  } else checkWithoutDockerd(survey, verdict)
  checkImages(survey, verdict)
  checkVolumes(survey, entries, skepsVolumes, verdict)
}

function checkContainers({ contents, docker }: HostSurvey, { breaks, lost, unknown }: Verdict): void {
  for (const container of contents.Containers) {
    const name = nameOfContainer(container)
    const service = container.Labels?.[serviceNameLabel]
    const move = `"skep migrate compose ${unitOfContainer(name, container.Labels)}"`
    if (service !== undefined) {
      if (isRunning(container))
        breaks.push(`Docker runs the service ${service} here. Move it with "skep migrate stack".`)
    } else if (isRunning(container)) breaks.push(`Docker runs the container ${name}. Move it with ${move}.`)
    else if (!name.endsWith(movedSuffix))
      lost.push(`Docker has the stopped container ${name}. Move it with ${move}, or remove it.`)
  }
  if (docker?.info.Swarm?.LocalNodeState === 'locked')
    unknown.push('Docker\'s swarm is locked. Run "docker swarm unlock".')
}

function checkImages({ docker, facts, skep }: HostSurvey, { lost, unknown, note }: Verdict): void {
  const known = new Set(skep.images.flatMap(({ Id, RepoDigests }) => [Id, RepoDigests].flat()))
  // With containerd's image store a copy has another id. Docker may also have built a newer image for the same tag.
  const hasTag = (tag: string, created = 0): boolean =>
    skep.images.some(({ RepoTags, Created = 0 }) => RepoTags?.includes(tag) && Created >= created)
  const others: string[] = []
  const images: ImageSummary[] = docker?.images ?? facts.Stored?.Images ?? []
  for (const { Id: id, RepoTags: tags, RepoDigests: digests, Created: created } of images) {
    const name = tags?.find((tag) => tag !== '<none>:<none>')
    if (name === undefined || [id, digests].flat().some((one) => one && known.has(one))) continue
    if (tags?.some((tag) => hasTag(tag, created))) continue
    if (digests?.length) others.push(name)
    else lost.push(`The image ${name} is in no registry. Copy it with "docker save ${name} | skep load", or remove it.`)
  }
  if (others.length === 0) return
  const lacking = `skep lacks the images ${listSome(others.sort(), 10)}`
  // There a built image has a digest like a pulled one.
  if (docker && hasContainerdStore({ dockerInfo: docker.info }))
    unknown.push(
      `${lacking}, and Docker does not tell whether a registry has them. Copy those that you need with "docker save IMAGE | skep load", and remove the others.`,
    )
  else note.push(`${lacking}. Copy those that no registry has.`)
}

function checkPluginVolumes({ contents, skep }: HostSurvey, { lost }: Verdict): void {
  for (const { Name: name, Driver: driver } of contents.Volumes)
    if (driver !== 'local' && !skep.volumes.some(({ Name }) => Name === name))
      lost.push(`Only Docker has the volume ${name} of the plugin ${driver}. Create it in skep, or remove it.`)
}

function checkWithoutDockerd({ host, facts, contents }: HostSurvey, { lost, unknown, note }: Verdict): void {
  const { Dockerd: dockerd, Stored: stored } = facts
  const root = facts.DockerRoot.Path
  for (const other of facts.OtherRoots)
    unknown.push(`Docker's directory ${other} was not examined. Name it with --docker-root, or remove it.`)
  if (contents.State === 'silent') unknown.push(`Docker has not answered at ${host.socket}. Restart it, or stop it.`)
  else if (dockerd === 'running') unknown.push(`dockerd runs, but not at ${host.socket}. Name its socket with --from.`)
  else if (!stored && dockerd === 'installed')
    unknown.push(`Docker is stopped, and has no directory ${root}. Start it, or name its directory with --docker-root.`)
  else if (!stored) note.push(`Docker is not installed, and ${root} does not exist.`)
  else {
    const state = dockerd === 'installed' ? 'stopped' : 'not installed'
    const ofImages = stored.Images ? ', and its images too' : ', but not its images'
    note.push(`Docker is ${state}. Its volumes and containers in ${root} were examined${ofImages}.`)
    const remedy =
      dockerd === 'installed' ? 'Start Docker' : `Start Docker, or remove ${root} if you need nothing of it`
    if (!stored.Images)
      unknown.push(`Only a running Docker can list its images, of which some may be in no registry. ${remedy}.`)
    const containers = stored.Containers.filter((name) => !name.endsWith(movedSuffix)).sort()
    if (containers.length > 0)
      lost.push(`Docker has the containers ${listSome(containers, 10)}. Start Docker, and move or remove them.`)
    if (stored.HasSwarm)
      unknown.push("This host has not left Docker's swarm, which may have services and secrets. Start Docker.")
  }
}

function checkVolumes(
  { host, facts, entries: own }: HostSurvey,
  entries: readonly Entry[],
  skepsVolumes: ReadonlySet<string | undefined>,
  { lost }: Verdict,
): void {
  const takenAtMs = new Map<string, number>()
  // A host's own journal has only that host, under an id of its own.
  const moves = [
    ...entries.map((entry) => ({ entry, id: host.id })),
    ...own.flatMap((entry) => Object.keys(entry.Volumes).map((id) => ({ entry, id }))),
  ]
  for (const { entry, id } of moves.filter(({ entry }) => entry.Phase === 'in-skep'))
    for (const name of entry.Volumes[id] ?? [])
      takenAtMs.set(name, Math.max(takenAtMs.get(name) ?? 0, entry.TakenAtMs[id] ?? 0))
  for (const { Name: name, Bytes: bytes, ChangedAtMs: changedAtMs } of facts.Stored?.Volumes ?? []) {
    const copiedAtMs = takenAtMs.get(name)
    const unmoved = isAsideName(name) ? 'is an old copy, from before a "skep migrate back"' : 'has not moved to skep'
    const fault =
      copiedAtMs === undefined
        ? unmoved
        : changedAtMs > copiedAtMs
          ? 'was written after its move to skep'
          : !skepsVolumes.has(name) && 'has moved, but skep no longer has it'
    const folder = `${facts.DockerRoot.Path}/volumes/${name}/_data`
    if (fault)
      lost.push(`Docker's volume ${name} (${humanSize(bytes)}) ${fault}. Save ${folder}, or remove the volume.`)
  }
}
