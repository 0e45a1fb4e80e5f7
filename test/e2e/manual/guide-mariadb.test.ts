import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { filesWithLibraries } from '../../support/engine/host-files.js'
import { mariadb, skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/mariadb.md', { hosts: 1, prepare: loadMariadb })

/** The lab's image has only the server, so it gets this machine's clients. They also run with the image's newer libraries. */
async function loadMariadb(lab: Lab, context: Mocha.Context): Promise<void> {
  skipWithoutApplicationImages(context)
  const clients = filesWithLibraries(['/usr/bin/mariadb', '/usr/bin/mariadb-admin', '/usr/bin/mariadb-dump'])
  const [image, archive] = [mariadb(), join(lab.folder, 'mariadb.tar')]
  writeFileSync(archive, await busyboxArchive([{ ...image, files: { ...clients, ...image.files } }]))
  await lab.host(1).skep('load', '-q', '-i', archive)
}
