import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../support/eventually.js'
import { paired, repetitions, type Bench } from './bench.js'
import { cpuMs, getJson, timedDocker, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { serviceNames, stackFile } from './stack-file.js'
import { rounded } from './statistics.js'

const usualLists = 200
const stack = 'shop'
const largeService = `${stack}_${serviceNames.client}`
const largeReplicas = 42

interface ListedTask {
  Status: { State: string }
}

/**
 * The manager's CPU time for `GET /tasks`, for a client that polls a stack of 20 services on overlay networks. The node is
 * drained, so the tasks have their addresses and stay pending, and no container adds work.
 */
export const benchTaskList: Bench = async (context) => {
  const lists = repetitions(context, usualLists)
  const costs = new Map<string, Map<string, number>>()
  for (const engine of context.engines) {
    context.say(`task-list: ${engine.name}`)
    await engine.start()
    await deployPending(engine)
    const services = await getJson<{ ID: string; Spec: { Name: string } }[]>(engine, '/v1.41/services')
    const large = services.filter(({ Spec }) => Spec.Name === largeService)
    const filters = {
      'all tasks': {},
      'as skep stack ps asks': { service: services.map(({ ID }) => ID) },
      'as docker stack ps asks': { label: [`com.docker.stack.namespace=${stack}`] },
      'as service ps asks': { service: large.map(({ ID }) => ID) },
    }
    for (const [subject, filter] of Object.entries(filters)) {
      const costMs = await measure(engine, `/v1.41/tasks?filters=${encodeURIComponent(JSON.stringify(filter))}`, lists)
      costs.set(subject, (costs.get(subject) ?? new Map<string, number>()).set(engine.name, costMs))
    }
    await timedDocker(engine, ['swarm', 'leave', '--force'])
    await engine.stop()
  }
  return [...costs].map(
    ([subject, ofEngines]): Figure => ({
      bench: 'task-list',
      subject,
      figure: 'CPU time for 100 listed tasks',
      unit: 'ms',
      ...paired(ofEngines),
    }),
  )
}

async function deployPending(engine: MeasuredEngine): Promise<void> {
  const { folder } = engine.host
  const docker = async (...args: string[]): Promise<string> => (await timedDocker(engine, args)).stdout
  await docker('swarm', 'init', '--advertise-addr', '127.0.0.1', '--listen-addr', '127.0.0.1:2377')
  await docker('node', 'update', '--availability', 'drain', await docker('node', 'ls', '-q'))
  writeFileSync(join(folder, 'settings'), 'colour=blue\n')
  writeFileSync(join(folder, 'stack.json'), JSON.stringify(stackFile('busybox', 'dnsrr', './settings')))
  await docker('stack', 'deploy', '--resolve-image', 'never', '-c', join(folder, 'stack.json'), stack)
  await docker('service', 'scale', '-d', `${largeService}=${largeReplicas}`)
  await eventually(`${engine.name}: all tasks are pending`, async () => {
    const path = '/v1.41/services?status=true'
    const services = await getJson<{ ServiceStatus: { DesiredTasks: number } }[]>(engine, path)
    const wanted = services.reduce((sum, { ServiceStatus }) => sum + ServiceStatus.DesiredTasks, 0)
    const tasks = await getJson<ListedTask[]>(engine, '/v1.41/tasks')
    return tasks.filter(({ Status }) => Status.State === 'pending').length === wanted
  })
}

/** The daemon's CPU time for 100 listed tasks, in milliseconds. */
async function measure(engine: MeasuredEngine, path: string, lists: number): Promise<number> {
  const pids = engine.daemonPids()
  const startMs = cpuMs(pids)
  let listed = 0
  for (let list = 0; list < lists; list++) listed += (await getJson<ListedTask[]>(engine, path)).length
  return rounded((100 * (cpuMs(pids) - startMs)) / listed)
}
