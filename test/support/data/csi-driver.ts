import { existsSync, mkdirSync, rmdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Server, ServerCredentials, type sendUnaryData, type ServerUnaryCall } from '@grpc/grpc-js'
import { csiMethods, type CsiMethod } from '#agent/data/csi/messages.js'
import { bindMount, isMounted, unmount } from '#engine/kernel/mount.js'

type Methods = typeof csiMethods
type MethodName = keyof Methods
type RequestOf<K extends MethodName> = Methods[K] extends CsiMethod<infer Request, infer _> ? Request : never
type AnswerOf<K extends MethodName> = Methods[K] extends CsiMethod<infer _, infer Answer> ? Answer : never
type Handlers = { [K in MethodName]: (request: RequestOf<K>) => AnswerOf<K> }

/** gRPC status codes that the driver answers with. */
export const Code = { invalid: 3, notFound: 5, exhausted: 8, failedPrecondition: 9, unavailable: 14 } as const

class Refusal extends Error {
  constructor(
    readonly code: number,
    readonly details: string,
  ) {
    super(details)
  }
}

/** The volumes that all hosts reach, and the nodes that each is attached to. */
export class SharedStorage {
  readonly attached = new Map<string, Set<string>>()

  constructor(readonly folder: string) {
    mkdirSync(folder, { recursive: true })
  }
}

/**
 * A storage driver for tests, which speaks the Container Storage Interface on a unix socket. A volume is a directory of
 * the shared storage, and its mounts are real bind mounts. Like the specification, it insists on the order of calls.
 */
export class CsiDriverServer implements AsyncDisposable {
  /** `CreateVolume data`: each call so far, with its volume. */
  readonly calls: string[] = []
  /** The paths that the calls named. */
  readonly targets: string[] = []
  /** The fault that replaces a call's work, by the call's name. With `nothing` it claims success. */
  readonly faults = new Map<string, { code: number; details: string } | 'silence' | 'nonsense' | 'nothing'>()
  private server = new Server()

  constructor(
    private readonly socket: string,
    private readonly nodeId: string,
    private readonly storage: SharedStorage,
    private readonly options: { segments?: Record<string, string>; volumesMax?: number } = {},
  ) {}

  async start(): Promise<this> {
    mkdirSync(dirname(this.socket), { recursive: true })
    rmSync(this.socket, { force: true })
    this.server = new Server()
    for (const [name, method] of Object.entries(csiMethods))
      this.serve(name as MethodName, method as CsiMethod<object, object>)
    await new Promise<void>((resolve, reject) =>
      this.server.bindAsync(`unix:${this.socket}`, ServerCredentials.createInsecure(), (failure) =>
        failure ? reject(failure) : resolve(),
      ),
    )
    return this
  }

  /** Ends all calls, as a crash does. Mounts stay. */
  kill(): void {
    this.server.forceShutdown()
    rmSync(this.socket, { force: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill()
  }

  private serve(name: MethodName, { path, request, answer }: CsiMethod<object, object>): void {
    const method = path.slice(path.lastIndexOf('/') + 1)
    const handle = (call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>): void => {
      const message = request.decode(call.request)
      const { name: given = '', volumeId = given, targetPath = '' } = message as Record<string, string>
      if (targetPath !== '') this.targets.push(targetPath)
      this.calls.push(`${method} ${volumeId}`.trim())
      const fault = this.faults.get(method)
      if (fault === 'silence') return
      if (fault === 'nonsense' || fault === 'nothing')
        return done(null, Buffer.from(fault === 'nothing' ? '' : '\x0a\xff'))
      try {
        if (fault) throw new Refusal(fault.code, fault.details)
        done(null, Buffer.from(answer.encode((this.handlers[name] as (value: object) => object)(message))))
      } catch (thrown) {
        const { code = 13, details = String(thrown) } = thrown as Partial<Refusal>
        done({ code, details, name: 'refused', message: details })
      }
    }
    this.server.addService(
      {
        [method]: {
          path,
          requestStream: false,
          responseStream: false,
          requestSerialize: (value: Buffer) => value,
          requestDeserialize: (value: Buffer) => value,
          responseSerialize: (value: Buffer) => value,
          responseDeserialize: (value: Buffer) => value,
        },
      },
      { [method]: handle },
    )
  }

  private readonly handlers: Handlers = {
    probe: () => ({}),
    pluginCapabilities: () => capabilities(1, 2),
    controllerCapabilities: () => capabilities(1, 2, 8),
    createVolume: ({ name, parameters, secrets, capacityRange }) => {
      mkdirSync(this.folderOf(name), { recursive: true })
      const accessibleTopology = this.options.segments ? [{ segments: this.options.segments }] : []
      const capacityBytes = capacityRange?.requiredBytes ?? 0
      const volumeContext = { ...parameters, secrets: Object.keys(secrets).join(',') }
      return { volume: { volumeId: name, capacityBytes, volumeContext, accessibleTopology } }
    },
    deleteVolume: ({ volumeId }) => {
      if (this.nodesOf(volumeId).size > 0) throw new Refusal(Code.failedPrecondition, 'the volume is attached')
      rmSync(this.folderOf(volumeId), { recursive: true, force: true })
      return {}
    },
    controllerPublish: ({ volumeId, nodeId, volumeCapability, readonly }) => {
      if (!existsSync(this.folderOf(volumeId))) throw new Refusal(Code.notFound, `there is no volume ${volumeId}`)
      const nodes = this.nodesOf(volumeId)
      const single = [1, 2, 6, 7].includes(volumeCapability.accessMode.mode)
      if (single && [...nodes].some((other) => other !== nodeId))
        throw new Refusal(Code.failedPrecondition, `the volume is attached to ${[...nodes].join()}`)
      nodes.add(nodeId)
      return { publishContext: { device: `${volumeId}@${nodeId}`, ...(readonly && { access: 'read' }) } }
    },
    controllerUnpublish: ({ volumeId, nodeId }) => {
      this.nodesOf(volumeId).delete(nodeId)
      return {}
    },
    nodeCapabilities: () => capabilities(1),
    nodeInfo: () => ({
      nodeId: this.nodeId,
      maxVolumesPerNode: this.options.volumesMax ?? 0,
      ...(this.options.segments && { accessibleTopology: { segments: this.options.segments } }),
    }),
    nodeStage: ({ volumeId, publishContext, stagingTargetPath }) => {
      if (publishContext['device'] !== `${volumeId}@${this.nodeId}`)
        throw new Refusal(Code.failedPrecondition, 'the volume is not attached to this node')
      if (!isMounted(stagingTargetPath)) bindMount(this.folderOf(volumeId), stagingTargetPath)
      return {}
    },
    nodeUnstage: ({ stagingTargetPath }) => {
      unmount(stagingTargetPath)
      return {}
    },
    nodePublish: ({ stagingTargetPath, targetPath, readonly }) => {
      if (!isMounted(stagingTargetPath)) throw new Refusal(Code.failedPrecondition, 'the volume is not staged')
      mkdirSync(targetPath, { recursive: true })
      if (!isMounted(targetPath)) bindMount(stagingTargetPath, targetPath, { readOnly: readonly })
      return {}
    },
    nodeUnpublish: ({ targetPath }) => {
      unmount(targetPath)
      if (existsSync(targetPath)) rmdirSync(targetPath)
      return {}
    },
  }

  private folderOf(volumeId: string): string {
    return join(this.storage.folder, volumeId)
  }

  private nodesOf(volumeId: string): Set<string> {
    const nodes = this.storage.attached.get(volumeId) ?? new Set<string>()
    this.storage.attached.set(volumeId, nodes)
    return nodes
  }
}

const capabilities = (...types: number[]) => ({ capabilities: types.map((type) => ({ kind: { type } })) })
