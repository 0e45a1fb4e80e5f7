import { strict as assert } from 'node:assert'
import { splitJobs } from '#cli/stack/scheduled-jobs.js'
import { parseTimes } from '#model/jobs/job-schedule.js'

describe('the jobs of a stack', () => {
  it('become replicated jobs with the labels of their schedules', () => {
    const schedule = [
      { cron: '0 3 * * *', timezone: 'Asia/Tokyo', concurrency: 'queue' as const },
      { cron: '0 12 * * *', missed_fires: 'skip' as const },
    ]
    const seed = { image: 'app', triggers: { manual: true } }
    const labels = { 'skep.schedule.timeout': '5m', team: 'a' }
    const { scheduled, manual } = splitJobs({ seed, report: { image: 'app', labels, triggers: { schedule } } }, {})
    const times = 'CRON_TZ=Asia/Tokyo 0 3 * * *; 0 12 * * *'
    assert.deepEqual(manual, { seed })
    assert.deepEqual(scheduled['report']?.deploy, {
      mode: 'replicated-job',
      labels: {
        'skep.schedule': times,
        'skep.schedule.overlap': 'queue',
        'skep.schedule.timeout': '5m',
        'skep.schedule.window': '1m',
      },
    })
    const hoursAfter = (hour: number): number => parseTimes(times).nextAfter(hour * 3_600_000) / 3_600_000
    assert.deepEqual([0, 12, 18].map(hoursAfter), [12, 18, 36])
  })

  it('are refused with the name of a service, a dependency on a job, or entries that disagree', () => {
    const job = { image: 'app', triggers: { schedule: [{ cron: '@daily' }] } }
    assert.throws(() => splitJobs({ web: job }, { web: {} }), /jobs.web: a service has that name too/)
    assert.throws(() => splitJobs({ a: job, b: { ...job, depends_on: { a: {} } } }, {}), /does not start the job a/)
    const schedule = (['queue', 'forbid'] as const).map((concurrency) => ({ cron: '@daily', concurrency }))
    assert.throws(
      () => splitJobs({ a: { ...job, triggers: { schedule } } }, {}),
      /concurrency applies to the whole job/,
    )
  })
})
