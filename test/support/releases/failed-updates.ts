import { strict as assert } from 'node:assert'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { AlertReceiver } from '../alerts/alert-receivers.js'
import { eventually } from '../eventually.js'
import type { LabUser } from '../hosts/lab-users.js'

/** The shell computes it, so that no spec contains it. */
const privateOutput = /pass42word/

const faults = {
  exit: { flags: ['--args', 'sh -c "exit 3"'], fact: /\bcode 3\b/, error: /non-zero exit \(3\)/ },
  health: {
    flags: ['--health-cmd=echo pass$((6*7))word; exit 1', '--health-interval=200ms', '--health-retries=1'],
    fact: /health check/,
    error: /unhealthy container/,
  },
}

interface Problem {
  Code: string
  Message: string
  EndedAt?: string
}

/** Updates that have failed in a swarm, and what its managers, whatever their releases, have to say about them. */
export class FailedUpdates {
  private readonly failed = new Map<string, keyof typeof faults>()

  constructor(
    private readonly viewer: LabUser,
    private readonly receiver: AlertReceiver,
  ) {}

  /** Lets two updates fail on `node`, one by an exit and one by a health check, and waits for their alerts. */
  async provoke(manager: LabHost, node: LabHost, prefix: string): Promise<void> {
    const create = `service create -q --no-resolve-image --constraint node.hostname==${node.name} --stop-signal KILL`
    const settings = '--restart-condition none --update-order start-first --update-monitor 100ms'
    const provokeOne = async (kind: keyof typeof faults): Promise<void> => {
      const name = `${prefix}-${kind}`
      this.failed.set(name, kind)
      await manager.skep(...`${create} ${settings} --name ${name} busybox sleep 10000`.split(' '))
      const update = ['service', 'update', '-q', '--no-resolve-image', '--update-monitor=1m', ...faults[kind].flags]
      const { code, stderr } = await manager.trySkep(...update, name)
      assert.equal(code, 1, stderr)
      assert.match(stderr, kind === 'exit' ? /code 3|exit \(3\)/ : privateOutput)
      assert.match(await this.waitForAlert('PROBLEM', name), faults[kind].fact)
    }
    await Promise.all([provokeOne('exit'), provokeOne('health')])
  }

  /** The tasks, services and problems tell each failure, and only an admin gets the output of a health check. */
  async assertToldBy(manager: LabHost): Promise<void> {
    const read = async <T>(path: string): Promise<T> => JSON.parse((await manager.api('GET', path)).body) as T
    const tasks = await read<SwarmTask[]>('/tasks')
    for (const [name, kind] of this.failed) {
      const { ID, UpdateStatus, Skep } = await read<SwarmService>(`/services/${name}`)
      assert.deepEqual([UpdateStatus?.State, Skep?.Rollouts?.at(-1)?.Outcome], ['paused', 'failed'])
      const error = tasks.find(({ ServiceID, Status }) => ServiceID === ID && Status?.Err)?.Status?.Err ?? ''
      assert.match(error, faults[kind].error)
      if (kind === 'health') assert.match(error, privateOutput)
      const { Problems } = await read<{ Problems: Problem[] }>('/skep/v1/problems')
      const open = Problems.filter(
        ({ Code, Message, EndedAt }) => Code === 'update-failed' && Message.includes(name) && !EndedAt,
      )
      assert.equal(open.length, 1, JSON.stringify(Problems))
      assert.match(open[0]?.Message ?? '', faults[kind].fact)
      assert.doesNotMatch(JSON.stringify(open), privateOutput)
    }
    const names = [...this.failed.keys()].join(' ')
    const ids = tasks.flatMap(({ ID, Status }) => (Status?.Err ? (ID ?? []) : [])).join(' ')
    for (const line of [
      `service ps --no-trunc ${names}`,
      `service inspect ${names}`,
      `inspect --type task ${ids}`,
      'doctor',
      'events --since 1h --until 0s',
    ]) {
      const { stdout, stderr } = await manager.runSkep(line.split(' '), { env: this.viewer.env(manager) })
      assert.match(stdout, /unhealthy|health check/, `${line}: ${stderr}`)
      assert.doesNotMatch(stdout + stderr, privateOutput, line)
    }
  }

  /** Rolls the updates back. Their alerts are resolved, whichever release has sent them, and none had private output. */
  async resolve(manager: LabHost): Promise<void> {
    for (const name of this.failed.keys()) await manager.skep('service', 'rollback', '-d', name)
    for (const name of this.failed.keys()) await this.waitForAlert('RESOLVED', name)
    assert.doesNotMatch((await this.receiver.messages()).join('\n'), privateOutput)
  }

  /** Returns the alert's text. A message may have several alerts. */
  private waitForAlert(state: string, name: string): Promise<string> {
    const find = async (): Promise<string | undefined> =>
      (await this.receiver.messages())
        .flatMap((text) => text.split(/^(?=PROBLEM|WARNING|RESOLVED)/m))
        .findLast((text) => text.startsWith(`${state} [update-failed] service ${name}`))
    return eventually(
      `an alert says ${state} of ${name}`,
      async () => (await find()) ?? assert.fail((await this.receiver.messages()).join('\n')),
      { timeoutMs: 90_000, everyMs: 250 },
    )
  }
}
