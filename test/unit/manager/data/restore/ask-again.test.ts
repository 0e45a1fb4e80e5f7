import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { askAcrossSessions } from '#manager/data/restore/ask-again.js'
import { noSessionError } from '#manager/dispatcher/node-questions.js'
import { nothing, plainText } from '#model/questions/question.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('an order that may be repeated', () => {
  async function askAfter(...failures: Error[]): Promise<string> {
    const clock = new ManualClock()
    const askNode = async (): Promise<Uint8Array> => {
      const failure = failures.shift()
      if (failure) throw failure
      return Buffer.from('restored')
    }
    const question = { kind: 'restore', body: nothing, answer: plainText }
    const answer = askAcrossSessions({ askNode, clock }, 'n1', question, undefined).catch(() => 'failed')
    await clock.advance(10_000)
    return answer
  }

  it('is asked again after a lost session, and not after an error of the node that has that word', async () => {
    assert.equal(await askAfter(noSessionError('gone'), noSessionError('gone')), 'restored')
    assert.equal(await askAfter(unavailable('cannot open the repository: unable to start the sftp session')), 'failed')
  })
})
