import { errnoOf } from '#base/errors.js'
import { readSysctl, writeSysctl } from '../../kernel/sysctl.js'

/** In seconds. See Documentation/networking/nf_conntrack-sysctl.rst of Linux. */
const parameter = 'net/netfilter/nf_conntrack_tcp_timeout_close_wait'
const kernelDefault = '60'
/** The default of kube-proxy's `--conntrack-tcp-timeout-close-wait`. */
const oneHour = '3600'

/**
 * Lets the thread's namespace remember a connection for an hour after one side has closed it, because a later answer
 * is lost without the translation of its address. A value that a user has set stays. Call it after loading rules that
 * track connections: until then, the kernel may not have the parameter.
 */
export function keepHalfClosedConnections(): void {
  if (readSysctl(parameter) !== kernelDefault) return
  try {
    writeSysctl(parameter, oneHour)
  } catch (thrown) {
    // A daemon in a container may not change parameters. All other connections work there.
    if (!['EROFS', 'EACCES', 'EPERM'].includes(errnoOf(thrown) ?? '')) throw thrown
  }
}
