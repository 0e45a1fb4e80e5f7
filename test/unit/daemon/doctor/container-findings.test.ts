import { strict as assert } from 'node:assert'
import { containerFindings } from '#daemon/doctor/container-findings.js'
import { Container } from '#engine/containers/container.js'
import type { ContainerRecord, StateRecord } from '#engine/containers/container-record.js'
import { noteRestart } from '#engine/containers/life/crash-loop.js'

function container(state: Partial<StateRecord>, policy = 'unless-stopped'): Container {
  const record = { name: 'db', hostConfig: { RestartPolicy: { Name: policy } }, state: { error: '', ...state } }
  return new Container(record as ContainerRecord)
}

function afterRuns(status: StateRecord['status'], runs: [exitCode: number, seconds: number][]): Container {
  const one = container({ status })
  for (const [exitCode, seconds] of runs) noteRestart(one, { exitCode, isOutOfMemory: false, ranMs: seconds * 1000 })
  return one
}

const thrice = (exitCode: number, seconds: number): [number, number][] => [1, 2, 3].map(() => [exitCode, seconds])
const textOf = (one: Container, upSeconds = 0): string =>
  containerFindings([one], upSeconds * 1000)
    .map(({ Code, Message, Remedy }) => `${Code}: ${Message} ${Remedy}`)
    .join()

describe("doctor's findings about standalone containers", () => {
  it('name one that should run and cannot start, and whether it is tried again', () => {
    const error = 'port is already allocated'
    assert.match(textOf(container({ status: 'restarting', error })), /^start-failing: db is down\. .* automatically\.$/)
    for (const status of ['exited', 'created'] as const)
      assert.match(textOf(container({ status, error })), /^start-failing: db is down\. .*allocated.*"skep start db"/)
  })

  it('leave out one that was stopped, has no policy, has ended or was only created', () => {
    const fine = [
      container({ status: 'exited', error: 'no such file', stoppedByHand: true }),
      container({ status: 'created', error: 'no such file' }, 'no'),
      container({ status: 'exited', exitCode: 0 }, 'on-failure'),
      container({ status: 'created' }),
      afterRuns('exited', thrice(1, 0)),
    ]
    assert.deepEqual(containerFindings(fine, 0), [])
  })

  it('name a crash loop until a run has lasted twice as long as those before it', () => {
    const text = 'container-restarting: db keeps restarting. It exited with code 3. See "skep logs db" on that host.'
    assert.equal(textOf(afterRuns('restarting', thrice(3, 0)), 600), text)
    assert.deepEqual(
      [119, 120].map((seconds) => textOf(afterRuns('running', thrice(3, 60)), seconds)),
      [text, ''],
    )
    assert.match(textOf(afterRuns('restarting', thrice(0, 1))), /code 0/)
  })

  it('take neither two crashes, nor rare ones, nor a periodic job for a loop', () => {
    for (const runs of [thrice(1, 0).slice(1), thrice(1, 3600), thrice(0, 60)])
      assert.equal(textOf(afterRuns('restarting', runs)), '')
  })

  it('name at most ten', () => {
    const crashing = Array.from({ length: 12 }, () => afterRuns('restarting', thrice(1, 0)))
    const messages = containerFindings(crashing, 0).map(({ Message }) => Message)
    assert.deepEqual(messages.slice(10), ['2 more containers keep restarting.'])
  })
})
