import { once } from 'node:events'
import { createServer } from 'node:net'
import { must } from '#base/assert.js'
import { Client } from '#client/client.js'
import { UsersClient } from '#client/users.js'
import type { Role } from '#model/access/user.js'
import type { ManagerDaemon } from './manager-daemon.js'

/** Creates a user of the stack `shop` who is named after the role, and a Unix socket whose connections are that user's. */
export async function listenAsUser(daemon: ManagerDaemon, role: Role, path: string): Promise<Disposable> {
  const { store } = daemon.manager
  daemon.backends.users.openSession = ({ name }) => ({
    confirm: () => undefined,
    user: () => must(store.view().get('user', name), 'the user exists'),
    knownKey: () => undefined,
    [Symbol.dispose]: () => undefined,
  })
  await store.update((tx) => tx.create('user', { id: role, role, stacks: ['shop'], keys: [], invitations: [] }))
  const users = new UsersClient(new Client({ host: daemon.host }))
  const relay = createServer((socket) => {
    void users.connectAs(role).then((connection) => {
      socket
        .on('error', () => connection.destroy())
        .pipe(connection.on('error', () => socket.destroy()))
        .pipe(socket)
    })
  })
  await once(relay.listen(path), 'listening')
  return { [Symbol.dispose]: () => void relay.close() }
}
