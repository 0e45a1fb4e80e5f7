import { notFound } from '#base/errors.js'
import type { Secret } from '#model/secret.js'
import type { Volume, VolumeSpec } from '#model/volume.js'
import type { ReadTx } from '../../store/store.js'

/** The secret that a volume refers to, by id or name. */
export function secretOf(tx: ReadTx, ref: string): Secret | undefined {
  return tx.get('secret', ref) ?? tx.byName('secret', ref)
}

/** The content of the volume's secrets, by the names that its driver has for them. Throws `notFound`. */
export function volumeSecrets(tx: ReadTx, { spec }: Volume): Record<string, string> {
  return Object.fromEntries(
    spec.secrets.map(({ key, secret: ref }) => {
      const secret = secretOf(tx, ref)
      if (!secret) throw notFound(`secret ${ref} of volume ${spec.name} not found`)
      return [key, Buffer.from(secret.spec.data).toString('utf8')]
    }),
  )
}

/** The cluster volumes that use one of these secrets. */
export function volumesWithSecret(tx: ReadTx, ids: ReadonlySet<string>): VolumeSpec[] {
  const uses = ({ secret }: { secret: string }): boolean => ids.has(secretOf(tx, secret)?.id ?? '')
  return tx.list('volume').flatMap(({ spec }) => (spec.secrets.some(uses) ? [spec] : []))
}
