/** The parts that the stand-ins for Docker Hub's official images have in common. */
import type { ImageRecipe } from './busybox-image.js'

export type Files = NonNullable<ImageRecipe['files']>

export const entrypoint = ['docker-entrypoint.sh']
export const entrypointPath = '/usr/local/bin/docker-entrypoint.sh'

export const script = (text: string): Files[string] => ({ content: `#!/bin/sh\nset -e\n${text}\n`, mode: 0o755 })

export const directoryOf = (uid: number, mode = 0o755): Files[string] => ({ content: '', mode, uid })

export const withUser = (name: string, home: string, uid = 999): Files => ({
  '/etc/passwd': { content: `root:x:0:0::/root:/bin/sh\n${name}:x:${uid}:${uid}::${home}:/bin/sh\n` },
  '/etc/group': { content: `root:x:0:\n${name}:x:${uid}:\n` },
})

/** The lines with which an entrypoint that runs as root gives directories to a user, and starts again as that user. */
export const dropRights = (user: string, directories: string): string => `if [ "$(id -u)" = 0 ]; then
  mkdir -p ${directories}
  find ${directories} ! -user ${user} -exec chown ${user}:${user} {} +
  exec start-stop-daemon -S -c ${user}:${user} -p /none -x "$0" -- "$@"
fi`
