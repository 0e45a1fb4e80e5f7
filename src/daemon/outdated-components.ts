import { kernelAtLeast } from '#engine/kernel/kernel-release.js'

/** The versions that `findOutdatedComponents` checks. */
export interface HostVersions {
  /** As in `uname -r`. */
  kernel: string
  /** The default OCI runtime. */
  runtime: { name: string; version: string }
  dataRoot: { path: string; hasFileTypes: boolean }
}

/** The first kernel with pidfd_open(2), by which processes are signalled. */
const kernelMin = '5.3'

/** Sentences for old parts of a host that make containers fail or unsafe, with the remedy. */
export function findOutdatedComponents({ kernel, runtime, dataRoot }: HostVersions): string[] {
  const warnings: string[] = []
  if (!kernelAtLeast(kernel, kernelMin)) {
    warnings.push(
      `Linux ${kernel} is too old: containers cannot be stopped, and "run --rm" fails; install Linux ${kernelMin} or later`,
    )
  }
  if (runtime.name === 'runc' && !isSafeRunc(runtime.version)) {
    warnings.push(
      `runc ${runtime.version} lets an image take over the host (CVE-2025-31133), unless your distribution has mended it: install crun, or runc 1.2.8, 1.3.3 or later`,
    )
  }
  if (!dataRoot.hasFileTypes) {
    warnings.push(
      `${dataRoot.path} is on a file system without file types in its directories, where containers cannot delete files of their image: make it again with "mkfs.xfs -n ftype=1", or choose another --data-root`,
    )
  }
  return warnings
}

/** Releases of 1.2 and 1.3 were mended separately. */
function isSafeRunc(version: string): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.+~-]/).map(Number)
  if (major !== 1) return major > 1
  if (minor === 2) return patch >= 8
  return minor === 3 ? patch >= 3 : minor > 3
}
