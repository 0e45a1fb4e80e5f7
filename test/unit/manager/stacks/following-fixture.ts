import { StatusError } from '#base/errors.js'
import { imageFollowLoop } from '#manager/changes/images/follow-loop.js'
import { sourceFaults } from '#manager/monitoring/problems/source-faults.js'
import { sourceLoop } from '#manager/sources/source-loop.js'
import type { DigestComparison, TagReading } from '#model/images/followed-image.js'
import type { AskNode } from '#model/questions/question.js'
import type { ServiceSpec } from '#model/service.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { FakeGitHost } from '#test/support/sources/fake-git-host.js'
import { specOf } from '../specs/access/team.js'
import { member, startShop } from './fixture.js'

const url = 'https://git.example.com/shop.git'
export const minuteMs = 60_000
export const admin = { kind: 'socket' } as const
export const digest = (version: string): string => `sha256:${version.repeat(64)}`
export const { update } = specOf({ service: { UpdateConfig: { FailureAction: 'rollback', Parallelism: 1 } } })

export function following(name: string, version = '1', setting = 'deploy @every 1m', over: Partial<ServiceSpec> = {}) {
  return member(name, `web:latest@${digest(version)}`, { labels: { 'skep.follow': setting }, ...over })
}

/** The stack `shop`, with a registry whose tags all lead to one digest. Tasks of the versions a to f fail, as do those of `bad`. */
export async function startFollowing() {
  const shop = await startShop()
  const { manager, store } = shop
  manager.leaveOut('followed images')
  manager.agent.behave = ({ spec, jobIteration }) =>
    /^bad|@sha256:[a-f]/.test(spec.container?.image ?? '') ? 'fail' : jobIteration === undefined ? 'run' : 'complete'
  await store.update((tx) => {
    const node = testNode('m1')
    const managerStatus = { raftId: 1, address: 'm1:2377', leader: true, reachability: 'reachable' } as const
    tx.create('node', { ...node, spec: { ...node.spec, role: 'manager', availability: 'drain' }, managerStatus })
  })
  const registry = {
    version: '1',
    failure: undefined as Omit<TagReading, 'digest'> | undefined,
    refusal: '',
    asked: [] as string[],
    /** For a version, the earlier one that has the same images for the swarm's platforms. */
    sameAs: {} as Record<string, string>,
    comparisons: 0,
    onPull: async (): Promise<unknown> => undefined,
  }
  const askNode: AskNode = async (nodeId, kind, body) => {
    if (kind === 'backup-job') return manager.askNode(nodeId, kind, body)
    const { image, registryAuth = '', known } = JSON.parse(Buffer.from(body).toString()) as DigestComparison
    if (kind === 'tag-digest') {
      registry.asked.push(`${nodeId} ${image} ${registryAuth}`.trim())
      return Buffer.from(JSON.stringify({ digest: digest(registry.version), error: '', ...registry.failure }))
    }
    if (kind === 'known-digest') {
      registry.comparisons++
      const version = image.slice(-1)
      const same = known.find((one) => one.endsWith(registry.sameAs[version] ?? version))
      return Buffer.from(JSON.stringify({ digest: same ?? digest(version), error: '' }))
    }
    await registry.onPull()
    if (registry.refusal !== '') throw new StatusError('forbidden', registry.refusal)
    return new Uint8Array()
  }
  const lead = () => {
    const started = imageFollowLoop({
      ...manager.deps,
      askNode,
      images: { isComplete: true, holdersOf: () => [] },
      allowImage: () => ({ [Symbol.dispose]: () => undefined }),
    })
    started.start()
    return started
  }
  let loop = lead()
  const git = new FakeGitHost(() => shop.control)
  const leadSources = () => {
    const started = sourceLoop({ ...manager.deps, git })
    started.start()
    return started
  }
  /** From the first commit on. */
  let sources: AsyncDisposable | undefined
  const pass = (minutes: number): Promise<void> => manager.pass(minutes * minuteMs, 10_000)
  return {
    ...shop,
    registry,
    git,
    pass,
    /** The first commit makes the stack follow the repository. */
    async commit(name: string, services: ServiceSpec[]) {
      git.push(url, name, () => services)
      if (sources) return
      sources = leadSources()
      const blank = { files: [], hostKeys: [], variables: {}, removedVariables: [] }
      await shop.control.changeSource({ stack: 'shop', url, ...blank }, admin)
    },
    sourceState: async () => (await shop.control.getSource('shop', admin)).summary.state,
    sourceFaults: () =>
      sourceFaults(store.view(), manager.clock.nowMs())
        .map(({ code, message }) => `${code} ${message}`)
        .join('\n'),
    async push(version: string, minutes = 2) {
      registry.version = version
      await pass(minutes)
    },
    versions: (name = 'web') =>
      shop
        .running(name)
        .map((image) => image?.at(-1))
        .join(),
    levels: () => loop.listFaults().map(({ level }) => level),
    faults: () =>
      loop
        .listFaults()
        .flatMap(({ code, message, remedy = '', isPassing }) => (isPassing ? [] : `${code} ${message} ${remedy}`))
        .join('\n'),
    async changeLeader() {
      await loop[Symbol.asyncDispose]()
      await sources?.[Symbol.asyncDispose]()
      await manager.stop()
      manager.start()
      loop = lead()
      sources &&= leadSources()
    },
    async [Symbol.asyncDispose]() {
      await loop[Symbol.asyncDispose]()
      await sources?.[Symbol.asyncDispose]()
      await shop[Symbol.asyncDispose]()
    },
  }
}
