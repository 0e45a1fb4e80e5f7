import { dirname, join } from 'node:path'
import type { DaemonConfig } from './config.js'

/** Docker's own directory counts too, so that hosts set up for it need nothing new. */
export const dockersCertificates = '/etc/docker/certs.d'

/** The directories with the certificates of registries, in the order in which they are read. */
export function registryCertificateFolders(config: Pick<DaemonConfig, 'config-file'>): string[] {
  return [join(dirname(config['config-file']), 'certs.d'), dockersCertificates]
}
