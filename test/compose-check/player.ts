import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import type { Network } from '#model/engine-api/network.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import type { Step } from './scenario.js'

/** What happened to a container of a service. */
export interface ContainerEvent {
  action: 'start' | 'die' | 'healthy' | 'create'
  service: string
  isOneOff: boolean
}

/** What a command did, in words that do not depend on ids. */
export interface Observation {
  code: number | null
  output: string
  /** One line for each container, volume and network, sorted. */
  state: string[]
  events: ContainerEvent[]
}

interface Volume {
  Name: string
  Mountpoint: string
  Labels: Record<string, string> | null
}

interface EngineEvent {
  Action: string
  Actor: { Attributes: Record<string, string> }
}

const label = (name: string): string => `com.docker.compose.${name}`
/** A file that the player puts into each new volume. It shows later whether a volume still has its data. */
const markFile = 'mark'

/** Plays steps with one Compose program on a daemon of its own, and observes what they do. */
export class Player {
  /** The step in which each container and network was first seen, by id. */
  private readonly births = new Map<string, number>()
  private readonly directory: string

  constructor(
    private readonly host: LabHost,
    private readonly program: readonly string[],
  ) {
    this.directory = join(host.folder, 'project')
  }

  async play({ file, words, secret }: Step, index: number): Promise<Observation> {
    const { host, directory } = this
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'compose.yml'), JSON.stringify(file))
    const since = Date.now() / 1000
    const { code, stdout, stderr } = await host.run('env', ['-C', directory, ...this.program, ...words], {
      env: { DOCKER_HOST: `unix://${host.socketPath}`, WORD: secret },
      timeoutMs: 150_000,
    })
    const containers = await eventually('jobs have ended and checks have run', () => this.settledContainers(), {
      timeoutMs: 60_000,
    })
    const events = await this.eventsSince(since)
    return { code, output: stdout + stderr, state: await this.describe(containers, index), events }
  }

  /** Removes all that a scenario left. */
  async reset(): Promise<void> {
    const { host } = this
    const containers = await this.get<ContainerSummary[]>('/containers/json?all=1')
    await Promise.all(containers.map(({ Id: id }) => host.api('DELETE', `/containers/${id}?force=1`)))
    await eventually('no container is left', async () => (await this.get<[]>('/containers/json?all=1')).length === 0)
    await Promise.all((await this.volumes()).map(({ Name: name }) => host.api('DELETE', `/volumes/${name}`)))
    await host.api('POST', '/networks/prune')
    rmSync(this.directory, { recursive: true, force: true })
    this.births.clear()
  }

  private async settledContainers(): Promise<ContainerInspectResponse[] | false> {
    const listed = await this.get<ContainerSummary[]>('/containers/json?all=1')
    const containers = await Promise.all(
      listed.map(({ Id: id }) => this.get<ContainerInspectResponse>(`/containers/${id}/json`)),
    )
    const isSettled = ({ State: state, Config: config, HostConfig: host }: ContainerInspectResponse): boolean =>
      state?.Status === 'running'
        ? config?.Cmd?.[0] === 'sleep' && state.Health?.Status !== 'starting'
        : state?.Status === 'created' || (state?.Status === 'exited' && host?.AutoRemove !== true)
    return containers.every(isSettled) && containers
  }

  private async eventsSince(since: number): Promise<ContainerEvent[]> {
    const filters = encodeURIComponent('{"type":["container"]}')
    const { body } = await this.host.api('GET', `/events?since=${since}&until=${Date.now() / 1000}&filters=${filters}`)
    return body.split('\n').flatMap((line): ContainerEvent[] => {
      if (line === '') return []
      const { Action: text, Actor: actor } = JSON.parse(line) as EngineEvent
      const action = text.replace('health_status: ', '')
      if (action !== 'start' && action !== 'die' && action !== 'healthy' && action !== 'create') return []
      const { [label('service')]: service = '', [label('oneoff')]: oneOff } = actor.Attributes
      return [{ action, service, isOneOff: oneOff === 'True' }]
    })
  }

  private async describe(containers: readonly ContainerInspectResponse[], index: number): Promise<string[]> {
    const birthOf = (id = ''): number => {
      if (!this.births.has(id)) this.births.set(id, index)
      return this.births.get(id) ?? index
    }
    const withoutIds = (text = ''): string => text.replace(/^\//, '').replace(/[0-9a-f]{12}/, 'ID')
    const volumeNames = new Map<string, string>()
    const volumes = (await this.volumes()).map(({ Name: name, Mountpoint: path, Labels: labels }) => {
      const isAnonymous = /^[0-9a-f]{64}$/.test(name)
      const users = containers.flatMap(({ Name: user, Mounts: mounts = [] }) =>
        mounts.filter((mount) => mount.Name === name).map(({ Destination: target }) => `${withoutIds(user)}:${target}`),
      )
      const mark = join(path, markFile)
      if (!existsSync(mark)) writeFileSync(mark, `step ${index}${isAnonymous ? ` for ${users.sort()[0]}` : ''}`)
      volumeNames.set(name, isAnonymous ? `anonymous(${readFileSync(mark, 'utf8')})` : name)
      return `volume ${volumeNames.get(name)} ${JSON.stringify({ files: filesIn(path), revision: labels?.['revision'] })}`
    })
    const networks = (await this.get<Network[]>('/networks'))
      .filter(({ Labels: labels }) => labels?.[label('project')] !== undefined)
      .map(({ Id: id, Name: name, Labels: labels }) => {
        return `network ${name} of step ${birthOf(id)} ${JSON.stringify({ revision: labels?.['revision'] })}`
      })
    const lines = containers.flatMap((container) => {
      const { Id: id, Name: name, State: state, Config: config, HostConfig: host, Mounts: mounts = [] } = container
      const who = `container ${withoutIds(name)} of step ${birthOf(id)}`
      const secret = `/proc/${state?.Pid}/root/run/secrets/word`
      const settings = {
        image: config?.Image,
        revision: config?.Env?.find((one) => one.startsWith('REVISION=')),
        restart: `${host?.RestartPolicy?.Name || 'no'}:${host?.RestartPolicy?.MaximumRetryCount ?? 0}`,
        tmpfs: Object.keys(host?.Tmpfs ?? {}),
        secret: state?.Running && existsSync(secret) ? readFileSync(secret, 'utf8') : undefined,
      }
      return [
        `${who} is ${state?.Status} (${state?.ExitCode}) ${JSON.stringify(settings)}`,
        ...mounts.map(({ Name: volume = '', Source: source = '', Destination: target, RW: writable }) => {
          const what = volumeNames.get(volume) ?? source.replace(this.directory, '.')
          return `${who} mounts ${what} at ${target}${writable ? '' : ' read-only'}`
        }),
        ...Object.entries(container.NetworkSettings?.Networks ?? {}).flatMap(([network, { Aliases: aliases }]) => [
          `${who} is in ${network}`,
          ...[...new Set(aliases ?? [])]
            .filter((alias) => alias !== id?.slice(0, 12))
            .map((alias) => `${who} has the alias ${withoutIds(alias)} in ${network}`),
        ]),
      ]
    })
    const out = join(this.directory, 'out')
    const binds = existsSync(out) ? [`directory ./out ${JSON.stringify(filesIn(out))}`] : []
    return [...lines, ...volumes, ...networks, ...binds].sort()
  }

  private async volumes(): Promise<Volume[]> {
    return (await this.get<{ Volumes: Volume[] | null }>('/volumes')).Volumes ?? []
  }

  private async get<T>(path: string): Promise<T> {
    const { status, body } = await this.host.api('GET', path)
    if (status !== 200) throw new Error(`GET ${path}: ${status} ${body}`)
    return JSON.parse(body) as T
  }
}

function filesIn(directory: string): Record<string, string> {
  const names = readdirSync(directory).sort()
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(directory, name), 'utf8')]))
}
