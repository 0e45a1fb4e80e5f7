import type { Clock } from '#base/clock.js'
import type { Invitation } from '#model/access/invitation.js'
import { complete, text } from '#model/schema/json-check.js'
import { redeemPath, type RedemptionJson } from '#model/access/user-json.js'
import { createKey } from './new-key.js'
import type { PortableKey } from './portable-key.js'

const answer = complete<{ Certificate: string }>({ Certificate: text })

/** Creates a key, and has the swarm accept it. */
export async function redeemInvitation(invitation: Invitation, clock: Clock, keyName = ''): Promise<PortableKey> {
  const key = await createKey(invitation, 'the invitation', clock)
  const { name, secret } = invitation
  const body: RedemptionJson = { Name: name, Secret: secret, PublicKey: key.publicKeyPem, KeyName: keyName }
  return key.withCertificate(answer(await key.ask('POST', redeemPath, body), '').Certificate)
}
