/** The keys that decide when a container starts, stops, and starts again. */
import { plain, without, type DraftService, type Feature, type Mapping, type Scene } from '../draft.js'

/** Whether it has a route to the journal for all its life. */
export const writesJournal = ({ keys, checks }: DraftService): boolean =>
  !/^(none|service:)/.test(String(keys['network_mode'])) && checks['cannot reach the outside'] === undefined

const withJournal = ({ service }: Scene): boolean => writesJournal(service)
const canBeAwaited = (other: DraftService): boolean =>
  other.isOneShot || (other.shownBy.includes('health') && !other.shownBy.includes('slow start'))
const before = ({ service, project }: Scene): DraftService[] =>
  project.services.slice(0, project.services.indexOf(service))

const hook = (key: string, percent: number, shownBy = `runs ${key}`): Feature => ({
  shownBy,
  percent,
  fits: (scene) => withJournal(scene) && without('cap_drop')(scene),
  add: ({ pick }) => ({
    [key]: [
      {
        command: ['/probe/hook', key],
        ...pick({}, { user: '33', working_dir: '/tmp', environment: { WORD: 'word' } }),
        ...(key === 'pre_start' && pick({}, { image: 'probe:2', per_replica: false })),
      },
    ],
  }),
})

export const lifecycleFeatures: readonly Feature[] = [
  {
    shownBy: 'runs',
    percent: 85,
    add: ({ pick }) =>
      pick<Mapping>(
        ...['always', 'always', 'unless-stopped', 'unless-stopped', 'on-failure', 'on-failure:5', 'no'].map(
          (restart) => ({ restart }),
        ),
        { deploy: { restart_policy: { condition: 'any', delay: '1s', window: '10s' } } },
        { deploy: { restart_policy: { condition: 'on-failure', max_attempts: 5 } } },
        { deploy: { restart_policy: { condition: 'unless-stopped' } } },
      ),
  },
  {
    // Each check starts a process through the runtime, which makes these the most costly keys.
    shownBy: 'health',
    percent: 12,
    add({ service, pick }) {
      service.settings['health'] = ({ State: state }) => state?.Health?.Status
      const isSlow = without('ipc')({ service }) && pick(true, false)
      if (isSlow) service.shownBy.push('slow start')
      const host = without('network_mode')({ service }) && service.isSingle ? pick('', service.name) : ''
      const check = isSlow
        ? { test: '/probe/health slow', retries: 1 }
        : { test: ['CMD', '/probe/health'], retries: 5, start_period: '1m' }
      if (isSlow) service.checks['slow start'] = 'echo yes'
      return { healthcheck: { ...check, interval: '5s', timeout: '30s' }, environment: { HEALTH_HOST: host } }
    },
  },
  { ...plain('runs', 5, { healthcheck: { disable: true } }), fits: without('healthcheck') },
  {
    shownBy: 'starts after',
    percent: 60,
    fits: (scene) => withJournal(scene) && before(scene).some((other) => canBeAwaited(other) && writesJournal(other)),
    add(scene) {
      const other = scene.pick(...before(scene).filter((one) => canBeAwaited(one) && writesJournal(one)))
      const condition = other.isOneShot ? 'service_completed_successfully' : 'service_healthy'
      return { depends_on: { [other.name]: { condition } } }
    },
  },
  {
    shownBy: 'runs',
    percent: 25,
    fits: (scene) => without('depends_on')(scene) && scene.earlier.length > 0,
    add({ earlier, pick }) {
      const { name } = pick(...earlier)
      return {
        depends_on: pick<unknown>([name], { [name]: { condition: 'service_started', restart: true, required: false } }),
      }
    },
  },
  plain('runs', 20, { stop_signal: 'SIGUSR1' }, { stop_signal: 'SIGUSR1', stop_grace_period: '20s' }),
  hook('post_start', 8),
  hook('pre_stop', 8, 'runs'),
  hook('pre_start', 5),
  {
    shownBy: 'runs',
    percent: 60,
    fits: ({ service }) => !service.isSingle,
    add: ({ pick }) => pick<Mapping>({ scale: 2 }, { deploy: { mode: 'replicated', replicas: 2 } }),
  },
  {
    // Compose ignores these keys. They must not take away anything that it gives.
    ...plain(
      'runs',
      15,
      {
        deploy: {
          update_config: {
            parallelism: 2,
            delay: '0s',
            failure_action: 'rollback',
            monitor: '1s',
            max_failure_ratio: 0,
            order: 'stop-first',
          },
        },
      },
      {
        deploy: {
          rollback_config: {
            parallelism: 1,
            delay: '0s',
            failure_action: 'pause',
            monitor: '1s',
            max_failure_ratio: 0,
            order: 'stop-first',
          },
        },
      },
      {
        deploy: {
          placement: {
            constraints: ['node.platform.os==linux'],
            preferences: [{ spread: 'node.id' }],
            max_replicas_per_node: 2,
          },
        },
      },
      { deploy: { labels: { a: 'b' }, endpoint_mode: 'vip' }, attach: false },
    ),
  },
  {
    shownBy: 'runs',
    percent: 10,
    add({ project }) {
      project.flags = ['--profile', 'chosen']
      return { profiles: ['chosen', 'other'] }
    },
  },
]
