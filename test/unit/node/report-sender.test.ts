import { strict as assert } from 'node:assert'
import { setImmediate } from 'node:timers/promises'
import { ReportSender } from '#node/report-sender.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe("the sender of a node's reports", () => {
  let clock: ManualClock
  let sender: ReportSender
  let state: string
  let calls: { state: string; resolve: () => void; reject: (thrown: Error) => void }[]

  beforeEach(() => {
    clock = new ManualClock()
    calls = []
    const call = (): Promise<void> => new Promise((resolve, reject) => calls.push({ state, resolve, reject }))
    sender = new ReportSender(clock, call, () => undefined)
  })

  function report(...states: string[]): void {
    for (state of states) sender.send()
  }
  const sent = (): string[] => calls.map((call) => call.state)

  it('sends the newest state only once the report before it has arrived', async () => {
    report('two silent', 'one silent', 'all answer')
    assert.deepEqual(sent(), ['two silent'])
    calls[0]?.resolve()
    await setImmediate()
    assert.deepEqual(sent(), ['two silent', 'all answer'])
  })

  it('repeats a lost report until it is disposed of', async () => {
    const loseLast = async (): Promise<void> => {
      calls.at(-1)?.reject(new Error('no session'))
      await setImmediate()
      await clock.advance(5_000)
    }
    report('one silent')
    await loseLast()
    sender[Symbol.dispose]()
    await loseLast()
    assert.deepEqual(sent(), ['one silent', 'one silent'])
  })
})
