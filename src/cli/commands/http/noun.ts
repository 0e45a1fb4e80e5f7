import { noun, verb } from '../../command.js'
import { logs } from './logs.js'
import { ls } from './ls.js'

const ca = verb({
  name: 'ca',
  summary: 'Print the CA certificate for private domain names',
  details:
    'Clients that trust this CA accept the certificates of names such as app.internal and app.localhost. It is not the CA of the nodes\' certificates, which "skep swarm ca" prints.',
  flags: {},
  async run({ context }) {
    const { Certificate: pem, ExtraDomains: domains } = await context.api.http.readRoot()
    context.stdout.write(pem)
    if (domains.length > 0)
      context.stderr.write(
        `WARNING: clients that trust this root also accept the swarm's certificates for ${domains.join(', ')}: give those routes cert=SECRET to avoid that\n`,
      )
    return 0
  },
})

export const http = noun('http', 'Manage HTTP routes and their certificates', [ca, logs, ls])
