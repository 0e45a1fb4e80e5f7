import { connectFrom } from '../../lab/underlay.js'
import { apiClient } from './api-client.js'
import { findPrograms } from './find-programs.js'
import { webImage } from './images.js'
import { dockerPrograms, startDocker } from './swarms.js'
import type { System } from './system.js'

const configPath = '/etc/nomad.hcl'
const apiPort = 4646

/**
 * One agent as server and client. By default, it would ask the metadata addresses of four clouds, look for Consul and
 * Vault, and ask its makers for updates.
 */
const config = `data_dir = "/var/lib/nomad"
disable_update_check = true
reporting {
  license { enabled = false }
}
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
vault { enabled = false }
server {
  enabled = true
  bootstrap_expect = 1
}
client {
  enabled = true
  options {
    "fingerprint.allowlist" = "arch,bridge,cgroup,cpu,host,memory,network,nomad,signal,storage"
    "fingerprint.denylist" = "env_aws,env_azure,env_digitalocean,env_gce,consul,vault"
  }
}
`

/** Nomad with its Docker driver. */
export const nomad: System = {
  name: 'Nomad',
  findPrograms: () =>
    findPrograms('Nomad', ['nomad', ...dockerPrograms], '"scripts/setup.sh --nomad", which needs micromamba'),
  configure: (box) => box.write(configPath, config),
  async start(box, parallelism) {
    await startDocker(box)
    box.startDaemon('nomad', 'agent', '-config', configPath)
    const api = apiClient(() => connectFrom(box.host.netns, box.host.ipv4, apiPort))
    return (replicas, version) => {
      const task = {
        Name: 'web',
        Driver: 'docker',
        Config: { image: webImage, args: [version] },
        // By default, 30 replicas would reserve 9 GB.
        Resources: { CPU: 20, MemoryMB: 64 },
      }
      const group = {
        Name: 'web',
        Count: replicas,
        Update: { MaxParallel: parallelism, MinHealthyTime: 0 },
        RestartPolicy: { Delay: 0 },
        Tasks: [task],
      }
      return api('POST', '/v1/jobs', { Job: { ID: 'web', TaskGroups: [group] } })
    }
  },
}
