import { invalid } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import type { DaemonConfig } from './config.js'

/**
 * Settings of dockerd that are in many hosts' files although skep has nothing to choose there. The values that describe
 * what skep does anyway are accepted. Throws `invalid` for others.
 */
export function checkCompatible(config: DaemonConfig): void {
  if (config['selinux-enabled']) throw invalid('--selinux-enabled is not supported: skep sets no SELinux labels')
  const backend = config['firewall-backend'] ?? ''
  if (backend !== '' && backend !== 'nftables')
    throw invalid(`invalid value for --firewall-backend: ${JSON.stringify(backend)}: skep always uses nftables`)
  for (const option of config['exec-opt']) {
    // Kubernetes asks for it. Containers of skep have cgroups beside the cgroups of systemd.
    if (!/^native\.cgroupdriver=(cgroupfs|systemd)$/.test(option))
      throw invalid(`invalid value for --exec-opt: ${JSON.stringify(option)}: there is only native.cgroupdriver`)
  }
  for (const option of config['storage-opt']) {
    const [name, value = ''] = option.split('=', 2)
    if (name !== 'overlay2.override_kernel_check' || parseBool(value) === undefined)
      throw invalid(`invalid value for --storage-opt: ${JSON.stringify(option)}: the storage driver has no options`)
  }
}
