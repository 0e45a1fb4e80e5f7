import type { Readable } from 'node:stream'
import { internal, invalid, StatusError } from '#base/errors.js'
import { own as ownValue } from '#base/own.js'
import { encodeAuth, registryAuthOf } from '#client/config/credentials/store.js'
import { endpointOf, type Endpoint } from '#client/config/contexts/endpoint.js'
import { createSharedSshDialer } from '#client/config/contexts/shared-ssh.js'
import { withLatestTag, namedReference } from '#model/images/image-reference.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { ImageProgress } from '#client/images.js'
import type { Changes } from '#client/plans.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import type {
  ConnectOptions,
  Containers,
  ExecOptions,
  ExecProcess,
  Images,
  LogsOptions,
  Services,
  Skep,
  StackOptions,
  Stacks,
  StackSpec,
  TransferOptions,
  WithId,
} from './api.js'

/** A program may outlive the correction of a key. */
const dialSsh = createSharedSshDialer({ retriesRefusal: true })

/**
 * Gives the API of a daemon. Its first call connects. Throws for an invalid address, an unknown context, or
 * certificates that cannot be read.
 */
export function connect(options: ConnectOptions = {}): Skep {
  const { host, tls, dial } = endpoint(options)
  const apiVersion = process.env['DOCKER_API_VERSION']
  const client = new Client({ host, dial, dialSsh, ...(tls && { tls }), ...(apiVersion && { apiVersion }) })
  const api = new EngineApi(client)
  return {
    containers: containers(api),
    images: images(api),
    networks: {
      list: (filters) => api.networks.list(filters),
      inspect: (ref) => api.networks.inspect(ref),
      create: async (config) => withId(await api.networks.create(config), 'Id'),
      connect: (ref, container, settings) => api.networks.connect(ref, container, settings),
      disconnect: (ref, container, force) => api.networks.disconnect(ref, container, force),
      remove: (ref) => api.networks.remove(ref),
    },
    volumes: api.volumes,
    services: services(api),
    stacks: stacks(api),
    tasks: {
      list: (filters) => api.tasks.list(filters),
      inspect: (id) => api.tasks.inspect(id),
      logs: async (id, given = {}) => {
        const { Spec } = await api.tasks.inspect(id)
        return api.tasks.logs(id, Spec?.ContainerSpec?.TTY ?? false, logsQuery(given), given.signal)
      },
    },
    nodes: api.nodes,
    secrets: api.secrets,
    configs: api.configs,
    alerts: api.alerts,
    info: () => api.system.info(),
    version: () => api.system.version(),
    events: ({ signal, ...query } = {}) => api.system.events(query, signal),
  }
}

/** Throws `internal` if the daemon does not name what it has created. */
function withId<Answer extends object, Id extends keyof Answer>(answer: Answer, id: Id): WithId<Answer, Id> {
  if (!answer[id]) throw internal('the daemon did not answer with the id of what it created')
  return answer as WithId<Answer, Id>
}

function endpoint({ host, context, tls }: ConnectOptions): Endpoint {
  if (tls && host === undefined) throw invalid('connect: tls needs a host; a context has certificates of its own')
  if (tls) return { host: host ?? '', tls: { ...tls, verify: true } }
  const none = { config: undefined, node: undefined, tlscacert: undefined, tlscert: undefined, tlskey: undefined }
  const flags = { debug: false, 'log-level': 'info', tls: false, tlsverify: false, version: false }
  return endpointOf({ ...none, ...flags, context, host: host === undefined ? [] : [host] }, process.env)
}

function containers(api: EngineApi): Containers {
  const own = api.containers
  return {
    list: (options) => own.list(options),
    create: async (config, options) => withId(await own.create(config, options), 'Id'),
    inspect: (ref) => own.inspect(ref),
    start: (ref) => own.start(ref),
    stop: (ref, options) => own.stop(ref, options),
    restart: (ref, options) => own.restart(ref, options),
    kill: (ref, signal) => own.kill(ref, signal),
    wait: async (ref, { signal } = {}) => (await own.wait(ref, 'not-running', signal)).exit,
    remove: (ref, options) => own.remove(ref, options),
    logs: async (ref, options = {}) => {
      const { Config } = await own.inspect(ref)
      return own.logs(ref, Config?.Tty ?? false, logsQuery(options), options.signal)
    },
    exec: (ref, command, options) => runCommand(api, ref, command, options),
  }
}

async function runCommand(
  api: EngineApi,
  ref: string,
  command: readonly string[],
  { tty = false, privileged = false, env = [], user, workingDir }: ExecOptions = {},
): Promise<ExecProcess> {
  const id = await api.exec.create(ref, {
    Cmd: [...command],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    Tty: tty,
    Privileged: privileged,
    Env: [...env],
    ...(user !== undefined && { User: user }),
    ...(workingDir !== undefined && { WorkingDir: workingDir }),
  })
  const { output, input } = await api.exec.start(id, { tty })
  return { output, input, exitCode: async () => (await api.exec.inspect(id)).ExitCode }
}

function images(api: EngineApi): Images {
  const own = api.images
  return {
    list: (options) => own.list(options),
    inspect: (ref) => own.inspect(ref),
    tag: (ref, repository, tag) => own.tag(ref, repository, tag),
    remove: (ref, options) => own.remove(ref, options),
    pull: async (image, options) => {
      const { name, tag, digest } = namedReference(withLatestTag(image))
      await waitForProgress(await own.pull(name, { tag: digest || tag, ...(await transfer(name, options)) }), options)
    },
    push: async (image, options) => {
      const { name, tag } = namedReference(withLatestTag(image))
      await waitForProgress(await own.push(name, { tag, ...(await transfer(name, options)) }), options)
    },
    load: async (archive: Readable, options) => waitForProgress(await own.load(archive), options),
    save: (refs) => own.save(refs),
  }
}

async function transfer(
  name: string,
  { platform, auth }: TransferOptions = {},
): Promise<{ platform?: string; auth?: string }> {
  return { ...(platform !== undefined && { platform }), ...(await authOption(name, auth)) }
}

async function authOption(image: string, given: AuthConfig | undefined): Promise<{ auth?: string }> {
  const auth = given ? encodeAuth(given) : await registryAuthOf({ environment: process.env }, image)
  return auth === undefined ? {} : { auth }
}

/** Resolves at the end of the progress. Throws the error that a line of it may contain. */
async function waitForProgress(
  progress: AsyncIterable<ImageProgress>,
  { onProgress }: Pick<TransferOptions, 'onProgress'> = {},
): Promise<void> {
  for await (const line of progress) {
    if (line.error !== undefined) throw new StatusError('internal', line.error)
    onProgress?.(line)
  }
}

function services(api: EngineApi): Services {
  const own = api.services
  const auth = (spec: Parameters<Services['create']>[0], given: AuthConfig | undefined) =>
    authOption(spec.TaskTemplate?.ContainerSpec?.Image ?? '', given)
  return {
    list: (options) => own.list(options),
    inspect: (ref) => own.inspect(ref),
    create: async (spec, options) => withId(await own.create(spec, await auth(spec, options?.auth)), 'ID'),
    update: async (id, version, spec, options) => own.update(id, version, spec, await auth(spec, options?.auth)),
    remove: (ref) => own.remove(ref),
    logs: async (ref, options = {}) => {
      const { Spec } = await own.inspect(ref)
      return own.logs(ref, Spec?.TaskTemplate?.ContainerSpec?.TTY ?? false, logsQuery(options), options.signal)
    },
  }
}

function stacks({ plans, stacks: own }: EngineApi): Stacks {
  return {
    plan: async (spec, options) => plans.make(await changesOf(spec, options)),
    deploy: async (spec, { commit, ifPlan, ...options } = {}) =>
      plans.apply({ ...(await changesOf(spec, options)), ...(commit !== undefined && { Commit: commit }) }, ifPlan),
    history: (name) => own.inspect(name),
    revision: (name, number) => own.revision(name, number),
    planRollback: async (name, { to } = {}) => plans.make(await own.prepareRollback(name, to)),
    rollback: async (name, { to, ifPlan } = {}) => plans.apply(await own.prepareRollback(name, to), ifPlan),
  }
}

async function changesOf(stack: StackSpec, { prune = false, auth: given = {} }: StackOptions = {}): Promise<Changes> {
  const credentials: [service: string, auth: string][] = []
  for (const { Name: name = '', TaskTemplate: task } of stack.Services) {
    const { auth } = await authOption(task?.ContainerSpec?.Image ?? '', ownValue(given, name))
    if (auth !== undefined) credentials.push([name, auth])
  }
  return {
    Stack: stack.Name,
    Prune: prune,
    Services: [...stack.Services],
    Networks: [...(stack.Networks ?? [])],
    Secrets: [...(stack.Secrets ?? [])],
    Configs: [...(stack.Configs ?? [])],
    RegistryAuth: Object.fromEntries(credentials),
  }
}

function logsQuery({ signal: _signal, tail, ...query }: LogsOptions) {
  return { stdout: true, stderr: true, ...query, ...(tail !== undefined && { tail: String(tail) }) }
}
