import type { Lab } from '../../lab/lab.js'
import type { ReceiverServers } from '../../support/alerts/alert-receivers.js'
import { eventually } from '../../support/eventually.js'

/** Has the swarm send its alerts to ntfy. The returned function lists them, and throws if the channel does not work. */
export async function addAlertChannel(lab: Lab, servers: ReceiverServers): Promise<() => Promise<string[]>> {
  const { name, url, messages } = await servers.startNtfy()
  await lab.host(1).skep('alert', 'add', name, url)
  return async () => {
    const alerts = await messages()
    // Silence proves nothing unless a message can arrive.
    await lab.host(1).skep('alert', 'test', name)
    await eventually('the test message arrives', async () => (await messages()).length > alerts.length)
    return alerts
  }
}
