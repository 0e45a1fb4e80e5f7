import { strict as assert } from 'node:assert'
import { describeMove, type VolumeMoveJson } from '#model/data/volume-move-json.js'

describe('the sentence about a restore whose source has not returned', () => {
  const restoreOn = (TargetName: string): VolumeMoveJson => ({
    ID: 'move',
    Volumes: ['data'],
    Services: ['db'],
    SourceID: 'former',
    SourceName: 'h2',
    TargetID: 'new',
    TargetName,
    Cause: 'restore',
    Phase: 'done',
    Error: '',
    TotalBytes: 0,
    CopiedBytes: 0,
    CreatedAt: '2026-01-02T03:04:10Z',
    CleanedUp: false,
    Takeover: { AsOf: '2026-01-02T03:04:05Z', LostSeconds: 5, KeptAside: [] },
  })

  it('says how many writes another host lacks', () => {
    assert.match(describeMove(restoreOn('h3')), /^the restore of data from h2 to h3 has lost up to 5 s of writes/)
  })

  it('claims no loss on a host that may have joined again with its volume', () => {
    assert.match(describeMove(restoreOn('h2')), /^the new node h2 has taken over data .*03:04:05Z\. If the former node/)
  })
})
