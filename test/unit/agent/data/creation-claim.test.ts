import { strict as assert } from 'node:assert'
import { createAlone } from '#agent/data/backups/creation-claim.js'
import type { FolderFiles } from '#agent/data/backups/files/folder-files.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { systemClock } from '#sys/system-clock.js'

describe('the creation of a repository that another host has claimed', () => {
  async function begin(request: keyof FolderFiles, failures: number): Promise<string> {
    const answer = async (name: keyof FolderFiles): Promise<void> => {
      if (name === request && failures-- > 0) throw new Error('the server answers 500')
    }
    const claims: FolderFiles = {
      create: () => answer('create'),
      put: () => answer('put'),
      list: () => answer('list').then(() => ['creating-0123456789abcdef']),
      remove: () => answer('remove'),
    }
    const waiting = new AbortController()
    const onWait = (): void => waiting.abort()
    const creation = { claims, clock: systemClock, ids: idSource(seededRng(1)), signal: waiting.signal, onWait }
    return createAlone(creation, () => Promise.resolve()).then(
      () => 'creates',
      () => (waiting.signal.aborted ? 'waits' : 'fails'),
    )
  }

  for (const request of ['create', 'put', 'list'] as const)
    it(`waits also if the request "${request}" fails at first`, async () => {
      assert.equal(await begin(request, 2), 'waits')
    })

  it('is left to restic if the server takes no claim at all', async () => {
    assert.equal(await begin('put', Infinity), 'creates')
  })
})
