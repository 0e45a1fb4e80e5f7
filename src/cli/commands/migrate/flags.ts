import { flag } from '#base/flags.js'
import { usualSocket } from '../../migrate/hosts.js'

export const from = flag.list(`Docker's socket on the hosts, or NODE=PATH for one of them (default ${usualSocket})`, {
  valueName: 'path',
})
export const timeout = flag.duration('How long the services may take to become healthy', { default: 120e9 })
export const skipAnonymousVolumes = flag.bool('Migrate services without the files in their anonymous volumes')
