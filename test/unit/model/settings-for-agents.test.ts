import { strict as assert } from 'node:assert'
import { isAtLeast, oldestRelease } from '#model/release.js'
import { settings } from '#model/settings/settings.js'

/** What agents do for each setting that they act on. */
const agentsWork: Record<string, string> = {
  'skep.canary': "give the canary's tasks their share of the traffic",
  'skep.http': 'serve the routes',
  'skep.autoscale': 'report the load, and hold connections to a sleeping service',
  'skep.cluster': "resolve the members' host names",
  'skep.lb.prefer': 'choose a local task',
  'skep.dns.starting-tasks': 'answer with starting tasks',
  'skep.ingress.proxy-protocol.': 'add the header',
  'skep.stop-on-disconnect': 'stop the task',
  'skep.traffic-check': 'run the check',
  'skep.vulnerability-limit': 'scan the image',
  'skep.backup.schedule': 'make the backups',
  'skep.backup.to': 'make the backups',
  'skep.backup.keep': 'delete old backups',
  'skep.backup.secret': 'open the repository',
  'skep.backup.credentials-file': 'open the repository',
  'skep.max-pause-seconds': 'limit the pause',
  'skep.copies': 'send and hold the copy',
}

describe('the settings that need the agents', () => {
  it('are those for which this test says what agents do', () => {
    const declared = settings.filter(({ isForAgents }) => isForAgents).map(({ label }) => label)
    assert.deepEqual(declared.sort(), Object.keys(agentsWork).sort())
  })

  it('count as features while a node may lack them, because only features keep tasks off a node', () => {
    const exempt = settings.filter(
      ({ isForAgents, feature, since }) => isForAgents && feature === false && !isAtLeast(oldestRelease, since),
    )
    assert.deepEqual(exempt, [])
  })
})
