import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'

/** `/` names the host, `/ready` exists as the test says, `/cgi-bin/hang` never ends, and port 81 echoes. */
const program = `mkdir -p /www/cgi-bin; hostname > /www/index.html; ln -s /flags/$(hostname) /www/ready
printf '#!/bin/sh\\necho\\necho hello\\nexec sleep 1000\\n' > /www/cgi-bin/hang; chmod +x /www/cgi-bin/hang
nc -ll -p 81 -e cat & exec httpd -f -h /www`

/** A global service of web servers, whose answers to a traffic check a test decides. */
export class CheckedService {
  private readonly flags: string

  constructor(
    private readonly lab: Lab,
    readonly name: string,
  ) {
    this.flags = join(lab.folder, `${name}-flags`)
    mkdirSync(this.flags)
  }

  async create(...args: string[]): Promise<void> {
    await this.lab
      .host(1)
      .skep(
        ...['service', 'create', '-d', '--no-resolve-image', '--name', this.name, '--mode', 'global'],
        ...['--hostname', '{{.Node.Hostname}}', '--stop-signal', 'KILL'],
        ...['--mount', `type=bind,source=${this.flags},target=/flags,readonly`],
        ...[...args, 'busybox:latest', 'sh', '-c', program],
      )
  }

  setPassing({ name }: LabHost, isPassing: boolean): void {
    if (isPassing) writeFileSync(join(this.flags, name), '')
    else rmSync(join(this.flags, name), { force: true })
  }
}
