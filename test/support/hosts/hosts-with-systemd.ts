import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { builtDaemon, environment, type LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'

const shutdownMaxMs = 200_000

/** Stands in for systemd on the hosts of a lab that runs `daemon`. Its `systemctl` only says whether the host shuts down. */
export class HostsWithSystemd implements Disposable {
  readonly daemon: readonly string[]
  private readonly folder = mkdtempSync(join(tmpdir(), 'skep-systemd-'))

  constructor() {
    const { folder } = this
    const script = `#!/bin/sh\n[ -e ${folder}/stopping ] && echo stopping || echo running\n`
    writeFileSync(join(folder, 'systemctl'), script, { mode: 0o755 })
    const path = `${folder}:${environment(folder)['PATH'] ?? ''}`
    this.daemon = ['env', `PATH=${path}`, `NOTIFY_SOCKET=${folder}/notify`, ...builtDaemon]
  }

  /** Stops the units in examples/systemd in their order, and turns the host off. */
  async shutDown(lab: Lab, host: LabHost): Promise<void> {
    writeFileSync(join(this.folder, 'stopping'), '')
    await host.stop(shutdownMaxMs)
    rmSync(join(this.folder, 'stopping'))
    const named = ['--uts', 'sh', '-c', 'echo "$0" >/proc/sys/kernel/hostname; exec "$@"', host.name]
    const flags = ['--data-root', host.dataRoot, '--exec-root', host.execRoot, '--cgroup-parent', host.cgroupParent]
    const command = [process.execPath, join(programsFolder, 'skepd'), 'stop-containers', ...flags]
    await host.runOk('unshare', [...named, ...command], { timeoutMs: shutdownMaxMs })
    await powerCut(lab, host)
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true })
  }
}
