import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { programsFolder } from '../../lab/lab-paths.js'
import { pathWithDocker } from './docker-client.js'

/**
 * Writes a program `ssh` into the directory, and returns a PATH that begins with it. It runs the remote command on this
 * machine in a shell, where `docker` and `skep` are the command line, connected to the socket.
 */
export function writeSshStandIn(folder: string, socketPath: string): string {
  mkdirSync(join(folder, 'far'), { recursive: true })
  for (const name of ['docker', 'skep']) symlinkSync(join(programsFolder, 'skep'), join(folder, 'far', name))
  const far = `export DOCKER_HOST=unix://${socketPath} PATH='${folder}/far:'"$PATH"`
  const script = `#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done\nshift 2\n${far}\neval "exec $*"\n`
  writeFileSync(join(folder, 'ssh'), script, { mode: 0o755 })
  return `${folder}:${pathWithDocker}`
}
