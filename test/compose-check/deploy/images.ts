import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ImageRecipe } from '../../support/images/busybox-image.js'

/** The address of the lab's machine without a daemon, which has the journal, the name server and the registry. */
export const outsideAddress = '10.77.0.200'

const probe = { content: readFileSync(join(import.meta.dirname, 'probe.sh')), mode: 0o755 }
const writable = { content: '', mode: 0o777 }
const files: NonNullable<ImageRecipe['files']> = {
  '/probe/': { content: '', mode: 0o755 },
  '/probe/cgi-bin/': { content: '', mode: 0o755 },
  ...Object.fromEntries(['main', 'other', 'hook', 'health', 'cgi-bin/run'].map((name) => [`/probe/${name}`, probe])),
  '/own/': writable,
  '/state/': writable,
  // A new volume gets the files and the owner of the directory that it hides.
  '/filled/': { ...writable, uid: 33 },
  '/filled/from-image': { content: 'from the image' },
}

/** Two versions each of `probe`, and of `keeper`, which has `VOLUME /state`. No list of databases has these names. */
export const probeImages: readonly ImageRecipe[] = ['probe', 'keeper'].flatMap((name) =>
  [1, 2].map((version) => ({
    name: `${name}:${version}`,
    entrypoint: ['/probe/main'],
    command: ['from-image'],
    env: [`JOURNAL=${outsideAddress}`, `VERSION=${version}`],
    files,
    ...(name === 'keeper' && { volumes: ['/state'] }),
  })),
)
