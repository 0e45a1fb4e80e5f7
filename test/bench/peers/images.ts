import { busyboxArchive } from '../../support/images/busybox-image.js'

/** A web server that answers with its argument, which is one of `versions`, and ends on SIGTERM. */
export const webImage = 'localhost/web:1'
export const versions = ['v1', 'v2'] as const
/** The names of a replica's processes. */
export const replicaProcesses = { script: 'serve', server: 'httpd' }
/** Keeps the namespaces of a pod. Kubernetes' own image for that would need a registry. */
export const sandboxImage = 'localhost/sandbox:1'
/** The path of the archive in a box. */
export const imagesPath = '/images.tar'

export function imagesArchive(): Promise<Buffer> {
  const { script, server } = replicaProcesses
  const files = {
    [`/${script}`]: {
      content: `#!/bin/sh\ntrap exit TERM\n/bin/${server} -f -p 80 -h "/www/$1" &\nwait $!\n`,
      mode: 0o755,
    },
    ...Object.fromEntries(versions.map((version) => [`/www/${version}/index.html`, { content: version }])),
  }
  return busyboxArchive([
    { name: webImage, entrypoint: [`/${script}`], command: [], files },
    { name: sandboxImage, entrypoint: ['/bin/sleep'], command: ['1000000'] },
  ])
}
