import {
  describeAnswer,
  hasProxyHeader,
  isRefusal,
  originFaultOf,
  type FrontAnswer,
} from '#model/http/front-answers.js'
import { challengePath } from '#model/http/http-route.js'

const passChallenge = `let it pass ${challengePath}/* on to the swarm by plain HTTP`
const withoutAcme =
  'Or give the route an origin certificate with cert=SECRET, or https=off if the proxy connects by HTTP'

/** For a server that accepts the connection and stays silent, as a CDN does while its origin's firewall drops it. */
export const silentFrontRemedy = `if that is a CDN or proxy, admit it in the nodes' firewalls, and ${passChallenge}`

/**
 * Why a challenge fails at a CDN, tunnel or proxy in front of the swarm, with the ways out. Undefined if nothing shows that
 * the answer is a proxy's. Skipping the check would not help here, because the authority gets the same answer.
 */
export function explainFront(answer: FrontAnswer, swarmHasFront: boolean): string | undefined {
  const [facts, fault] = [describeAnswer(answer), originFaultOf(answer)]
  if (fault?.kind === 'certificate')
    return `that wants a valid certificate before it passes the challenge on (${facts}): ${passChallenge}, or turn its verification off until the certificate is there. ${withoutAcme}`
  if (fault && !isRefusal(answer))
    return `that ${fault.cause} (${facts}): check its origin's address, and ${passChallenge}. ${withoutAcme}`
  const isDiverted = isRefusal(answer) || (answer.status >= 300 && answer.status < 400)
  if (!hasProxyHeader(answer) && !(swarmHasFront && isDiverted)) return undefined
  return isDiverted
    ? `that refuses or redirects the challenge (${facts}): ${passChallenge}, without a login or a check for robots. ${withoutAcme}`
    : `that does not get the challenge from this swarm (${facts}): make the swarm its origin, and ${passChallenge}. ${withoutAcme}`
}

/** For a server that the swarm's settings suggest is the user's own proxy. */
export const ownProxyRemedy = `${passChallenge}. ${withoutAcme}`
