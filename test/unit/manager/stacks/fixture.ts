import { strict as assert } from 'node:assert'
import { invalid } from '#base/errors.js'
import type { AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ApplyResult, ChangeRequest } from '#model/stacks/change-plan.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { AskSites } from '#model/stacks/proof.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { answerSnapshots } from '#test/support/data/snapshot-answers.js'
import { controlFixture } from '../control/fixture.js'

export const ofShop = { [stackLabel]: 'shop' }
export const file = (name: string, text: string) => ({ name, labels: {}, data: Buffer.from(text) })
export const reference = (name: string) => ({ id: '', name, file: { name, uid: '0', gid: '0', mode: 0o444 } })

/** A service of the stack `shop`. */
export function member(
  name: string,
  image: string,
  over: Partial<ServiceSpec> = {},
  container: Partial<ContainerSpec> = {},
  networks: string[] = [],
): ServiceSpec {
  const task = taskSpec({
    container: containerSpec({ image, ...container }),
    networks: networks.map((target) => ({ target, aliases: [], driverOptions: {}, addresses: [] })),
  })
  return serviceSpec(`shop_${name}`, { task, ...over, labels: { ...ofShop, ...over.labels } })
}

export function autoscaled(name: string, image: string): ServiceSpec {
  const spec = member(name, image, { labels: { 'skep.autoscale': 'min=1,max=5,cpu=70%' } })
  const resources = { reservations: { nanoCpus: 1e8, memoryBytes: 0, generic: [] } }
  return { ...spec, task: { ...spec.task, resources } }
}

export const request = (given: Partial<ChangeRequest>): ChangeRequest => ({
  secrets: [],
  configs: [],
  networks: [],
  services: [],
  removedServices: [],
  stack: 'shop',
  ...given,
})

/** A leader with its loops and two nodes. Tasks of the image `bad` fail, and those of jobs complete. */
export async function startShop(askSites?: AskSites) {
  const manager = await TestManager.lead(2, 1, askSites)
  const { store, raft, clock, ids } = manager
  const images = { isComplete: true, holdersOf: (id: string) => manager.imageHolders.get(id) ?? [] }
  manager.askNode = answerSnapshots(clock, manager.askNode)
  const askNode: AskNode = (nodeId, kind, ...rest) =>
    kind === questions.backupJob.kind ? manager.askNode(nodeId, kind, ...rest) : Promise.reject(invalid('no answer'))
  const { control } = controlFixture({ store, cluster: raft, clock, ids }, { images, askNode, askSites })
  manager.agent.behave = ({ spec, jobIteration }) =>
    spec.container?.image === 'bad' ? 'fail' : jobIteration === undefined ? 'run' : 'complete'
  const settle = async (): Promise<void> => {
    await manager.quiet()
    await manager.pass(24_000, 1_000)
  }
  /** Applies the changes, and lets them take their course. */
  const deploy = async (given: Partial<ChangeRequest>): Promise<ApplyResult> => {
    const result = await control.apply(request(given), undefined, { kind: 'tls', name: 'ci' })
    assert.deepEqual(result.errors, [])
    await settle()
    return result
  }
  const service = (name: string): Service => store.view().byName('service', `shop_${name}`) ?? assert.fail(`no ${name}`)
  return {
    manager,
    store,
    control,
    settle,
    deploy,
    service,
    rollBack: (rollbackTo = 0) => deploy({ rollbackTo }),
    /** Updates one service by a request of its own. */
    update: (spec: ServiceSpec) => {
      const { id, meta } = store.view().byName('service', spec.name) ?? assert.fail(`no ${spec.name}`)
      return control.updateService(id, meta.version, spec, false, { kind: 'socket' })
    },
    running: (name: string) => manager.running(service(name).id).map(({ spec }) => spec.container?.image),
    /** As the store has them: `1 deploy completed`. */
    outcomes: () =>
      store
        .view()
        .get('stack', 'shop')
        ?.revisions.map((one) => `${one.number} ${one.cause} ${one.outcome}`),
    changesOf: async (number: number) =>
      (await control.getRevision('shop', number)).changes.map(({ kind, name, action, differences }) =>
        [`${action} ${kind} ${name}`, ...differences].join(', '),
      ),
    contents: () =>
      store
        .view()
        .list('secret')
        .map(({ spec }) => Buffer.from(spec.data).toString())
        .sort(),
    [Symbol.asyncDispose]: () => manager[Symbol.asyncDispose](),
  }
}
