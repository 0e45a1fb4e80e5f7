import { createHash } from 'node:crypto'
import type { Logger } from '#base/log.js'
import type { OciSeccomp, OciSpec } from './bundle/spec.js'
import type { OciRuntime } from './oci-runtime.js'
import { compileSeccomp } from './seccomp-filter.js'

/** crun reads a compiled filter from this annotation (crun(1)), in base64. */
const filterAnnotation = 'run.oci.seccomp_bpf_data'
/** The number of cached profiles. Nearly every container has the default one. */
const filtersMax = 32

/**
 * Compiled seccomp filters by profile. Compiling the default profile takes several times as long as all other work of
 * crun for a container, and the result is always the same.
 */
export class SeccompCache {
  private readonly filters = new Map<string, Promise<string | undefined>>()
  private readonly keys = new WeakMap<OciSeccomp, string>()

  constructor(private readonly log: Logger) {}

  /** Adds the compiled filter to a bundle, for runtimes that accept one. */
  async withFilter(runtime: OciRuntime, spec: OciSpec): Promise<OciSpec> {
    const { seccomp } = spec.linux
    if (!seccomp || !runtime.isCrun) return spec
    const filter = await this.filterOf(seccomp)
    if (filter === undefined) return spec
    // crun would parse the rules for each start and exec, and not use them. Without them, a list of allowed calls allows none.
    const syscalls = seccomp.defaultAction === 'SCMP_ACT_ERRNO' ? [] : seccomp.syscalls
    return {
      ...spec,
      linux: { ...spec.linux, seccomp: { ...seccomp, syscalls } },
      annotations: { ...spec.annotations, [filterAnnotation]: filter },
    }
  }

  private filterOf(profile: OciSeccomp): Promise<string | undefined> {
    const key = this.keys.get(profile) ?? createHash('sha256').update(JSON.stringify(profile)).digest('hex')
    this.keys.set(profile, key)
    const known = this.filters.get(key)
    if (known) return known
    const made = this.compile(profile)
    this.filters.set(key, made)
    const oldest = this.filters.keys().next()
    if (this.filters.size > filtersMax && !oldest.done) this.filters.delete(oldest.value)
    return made
  }

  /** Undefined for a profile that the runtime must compile itself, and whose errors it then reports. */
  private async compile(profile: OciSeccomp): Promise<string | undefined> {
    try {
      return (await compileSeccomp(profile)).toString('base64')
    } catch (err) {
      this.log.info('the OCI runtime compiles a seccomp profile itself: starts of containers take longer', { err })
      return undefined
    }
  }
}
