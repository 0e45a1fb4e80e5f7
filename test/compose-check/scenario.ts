import { seededRng, shuffled, type Rng } from '#base/rng.js'

export const projectName = 'p'
/** An image with `VOLUME /data`. */
export const imageWithVolume = 'store'

export interface Dependency {
  condition: 'service_started' | 'service_healthy' | 'service_completed_successfully'
  restart?: true
  required?: false
}

export interface ServiceText {
  image: string
  command: string
  stop_signal?: string
  healthcheck?: Record<string, unknown>
  depends_on?: Record<string, Dependency>
  volumes?: string[]
  volumes_from?: string[]
  tmpfs?: string[]
  networks?: string[]
  profiles?: string[]
  secrets?: string[]
  container_name?: string
  restart?: string
  scale?: number
  environment?: Record<string, string>
}

interface ResourceText {
  name?: string
  external?: true
  labels?: Record<string, string>
}

/** The part of the Compose specification that scenarios use. */
export interface FileText {
  name: string
  services: Record<string, ServiceText>
  volumes: Record<string, ResourceText>
  networks: Record<string, ResourceText>
  secrets: Record<string, { environment: string }>
}

/** One command, with the file as it is at that time. */
export interface Step {
  file: FileText
  verb: string
  /** All words after `compose`. */
  words: string[]
  /** The value of `$WORD`, which the secret comes from. */
  secret: string | undefined
}

/** A service may depend only on those before it, so there are no cycles. */
const serviceNames = ['init', 'db', 'api', 'web']
const commandsPerSeed = 7

export function isJob({ command }: ServiceText): boolean {
  return !command.startsWith('sleep')
}

/** The commands of a seed. The file is edited between them. */
export function generateScenario(seed: number): Step[] {
  const generator = new Generator(seededRng(seed))
  return Array.from({ length: commandsPerSeed }, (_, index) => generator.nextStep(index))
}

class Generator {
  private readonly file: FileText = {
    name: projectName,
    services: {},
    volumes: { data: {}, logs: {} },
    networks: { default: {}, back: {} },
    secrets: { word: { environment: 'WORD' } },
  }

  constructor(private readonly rng: Rng) {
    for (const name of shuffled(rng, serviceNames).slice(0, this.pick([2, 3, 3]))) this.addService(name)
    for (const name of this.names()) this.editDependencies(name)
    for (let count = 0; count < 3; count++) this.editService(this.pick(this.names()))
  }

  nextStep(index: number): Step {
    if (index > 0) for (let count = this.pick([0, 1, 1, 2, 3]); count > 0; count--) this.editFile()
    const verb =
      index === 0
        ? this.pick(['up', 'up', 'up', 'up', 'create'])
        : this.pick(['up', 'up', 'up', 'up', 'create', 'down', 'down', 'run', 'run', 'start', 'start', 'stop', 'rm'])
    const withoutFile = ['down', 'stop', 'rm'].includes(verb) && this.chance(12)
    const words = withoutFile ? ['-p', projectName] : this.maybe(index === 0 ? 60 : 25, '--profile', 'extra')
    words.push(verb, ...this.argumentsOf(verb, index))
    const secret = this.chance(10) ? undefined : this.pick(['one', 'two'])
    return { file: structuredClone(this.file), verb, words, secret }
  }

  private argumentsOf(verb: string, index: number): string[] {
    const { services } = this.file
    const some = index > 0 && this.chance(35) ? shuffled(this.rng, this.names()).slice(0, this.pick([1, 1, 2])) : []
    // Whether `--wait` sees a job before or after its end is a race in both programs.
    const wait = Object.values(services).some(isJob) ? [] : this.maybe(15, '--wait')
    const recreate = this.maybe(25, this.pick(['--force-recreate', '--no-recreate']))
    const orphans = this.maybe(35, '--remove-orphans')
    switch (verb) {
      case 'up':
        return [
          '-d',
          ...(recreate.length > 0 ? recreate : this.maybe(20, this.pick(['-V', '--always-recreate-deps']))),
          ...(wait.length > 0 ? wait : this.maybe(5, '--no-start')),
          ...orphans,
          ...this.maybe(30, '-y'),
          ...this.maybe(10, '--scale', `${some[0] ?? this.pick(this.names())}=${this.rng.below(3)}`),
          ...(some.length > 0 ? this.maybe(40, '--no-deps') : []),
          ...some,
        ]
      case 'create':
        return [...recreate, ...orphans, ...this.maybe(30, '-y'), ...some]
      case 'down':
        return [...this.maybe(60, '-v'), ...orphans, ...this.maybe(20, '-t', '1'), ...some]
      case 'run':
        return this.runArguments(index, orphans)
      case 'start':
        return [...wait, ...some]
      case 'stop':
        return [...this.maybe(20, '-t', '1'), ...some]
      default:
        return [...this.maybe(90, '-f'), ...this.maybe(60, '-s'), ...this.maybe(50, '-v'), ...some]
    }
  }

  private runArguments(index: number, orphans: readonly string[]): string[] {
    const script = `for d in /data /logs /cache; do [ -d $d ] && echo ${index} >>$d/rows; done; exit ${this.pick([0, 0, 3])}`
    const isDetached = this.chance(15)
    return [
      isDetached ? '-d' : '-T',
      ...this.maybe(50, '--rm'),
      ...this.maybe(40, '--no-deps'),
      ...this.maybe(15, '--use-aliases'),
      ...this.maybe(15, '--name', `once${index}`),
      ...this.maybe(30, '-v', this.pick(['./out:/out', './out:/data', 'logs:/data', 'data:/out:ro', '/out'])),
      ...orphans,
      this.pick(this.names()),
      ...(isDetached ? ['sleep', '1000'] : ['sh', '-c', script]),
    ]
  }

  private editFile(): void {
    const { services, volumes, networks } = this.file
    const name = this.pick(this.names())
    const missing = serviceNames.filter((one) => !(one in services))
    const kind = this.rng.below(100)
    if (kind < 50) this.editService(name)
    else if (kind < 62) this.editDependencies(name)
    else if (kind < 80) this.editResource(volumes, this.pick(['data', 'data', 'logs']))
    else if (kind < 87) this.editResource(networks, this.pick(['default', 'back']))
    else {
      // Both together rename a service.
      const removes = this.names().length > 1 && this.chance(70)
      if (removes) this.removeService(name)
      if (missing.length > 0 && (!removes || this.chance(50)))
        this.editDependencies(this.addService(this.pick(missing)))
    }
  }

  private addService(name: string): string {
    const volumes = this.someVolumes()
    this.file.services[name] =
      name === 'init'
        ? { image: 'busybox', command: this.pick(['true', 'true', 'true', 'false']), volumes }
        : { image: 'busybox', command: 'sleep 1000', stop_signal: 'SIGKILL', volumes }
    // One check soon after each start, and then none: checks would cost more than all the rest.
    const healthcheck = { test: ['CMD', 'true'], start_interval: '200ms', start_period: '1h', interval: '1h' }
    if (name === 'db') Object.assign(this.file.services[name], { healthcheck })
    return name
  }

  private removeService(name: string): void {
    delete this.file.services[name]
    for (const service of Object.values(this.file.services)) {
      delete service.depends_on?.[name]
      if (service.volumes_from?.includes(name)) delete service.volumes_from
    }
  }

  private someVolumes(): string[] {
    const data = this.pick([[], ['data:/data'], ['data:/data'], ['logs:/data'], ['/data']])
    return [...data, ...this.maybe(25, 'logs:/logs'), ...this.maybe(30, '/cache')]
  }

  private editService(name: string): void {
    const service = this.file.services[name] as ServiceText
    const toggle = <K extends keyof ServiceText>(key: K, value: ServiceText[K]): void => {
      if (key in service) delete service[key]
      else service[key] = value
    }
    const earlier = this.earlierThan(name)
    const editVolumes = (): void => {
      service.volumes = this.someVolumes()
      delete service.tmpfs
      if (!service.volumes.includes('/cache') && this.chance(20)) service.tmpfs = ['/cache']
    }
    this.pick<() => unknown>([
      editVolumes,
      editVolumes,
      editVolumes,
      () => (service.image = service.image === 'busybox' ? imageWithVolume : 'busybox'),
      () => (service.environment = { REVISION: String(this.rng.below(100)) }),
      () => toggle('profiles', [this.pick(['extra', 'extra', 'other'])]),
      () => toggle('networks', this.pick([['back'], ['default', 'back']])),
      () => toggle('secrets', ['word']),
      () => service.scale === undefined && toggle('container_name', `my-${name}`),
      () => service.container_name === undefined && toggle('scale', this.pick([0, 2, 2])),
      () => earlier.length > 0 && toggle('volumes_from', [this.pick(earlier)]),
      () => {
        if (isJob(service)) service.command = service.command === 'true' ? 'false' : 'true'
        else service.restart = this.pick(['no', 'always', 'unless-stopped', 'on-failure:2'])
      },
    ])()
  }

  private editDependencies(name: string): void {
    const service = this.file.services[name] as ServiceText
    service.depends_on = {}
    for (const other of this.earlierThan(name)) {
      if (this.chance(35)) continue
      const strict = other === 'init' ? 'service_completed_successfully' : 'service_healthy'
      service.depends_on[other] = {
        condition: other !== 'api' && this.chance(50) ? strict : 'service_started',
        ...(this.chance(30) && { restart: true }),
        ...(this.chance(20) && { required: false }),
      }
    }
  }

  private editResource(resources: Record<string, ResourceText>, key: string): void {
    const { name } = resources[key] ?? {}
    const named = name === undefined ? {} : { name }
    resources[key] = this.pick<ResourceText>([
      {},
      { name: `${key}-${this.pick(['real', 'trial'])}` },
      { name: name ?? `${projectName}_${key}`, external: true },
      { ...named, labels: { revision: String(this.rng.below(100)) } },
    ])
  }

  private names(): string[] {
    return serviceNames.filter((name) => name in this.file.services)
  }

  private earlierThan(name: string): string[] {
    const names = this.names()
    return names.slice(0, names.indexOf(name))
  }

  private chance(percent: number): boolean {
    return this.rng.below(100) < percent
  }

  private maybe(percent: number, ...words: string[]): string[] {
    return this.chance(percent) ? words : []
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.rng.below(items.length)] as T
  }
}

/** The steps as a shell script. It runs in an empty directory, with `COMPOSE` set to either program. */
export function scriptOf(steps: readonly Step[]): string {
  const quote = (word: string): string => (/^[\w./:=-]+$/.test(word) ? word : `'${word}'`)
  return steps
    .flatMap(({ file, words, secret }, index) => {
      const text = JSON.stringify(file)
      const command = `${secret === undefined ? '' : `WORD=${secret} `}$COMPOSE ${words.map(quote).join(' ')} </dev/null`
      return text === JSON.stringify(steps[index - 1]?.file) ? [command] : [`echo '${text}' >compose.yml`, command]
    })
    .join('\n')
}
