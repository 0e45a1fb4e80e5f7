import { strict as assert } from 'node:assert'
import { first, serve, startFrom } from './states.js'

describe('a host with AppArmor', function () {
  startFrom(this, 'installed')

  it('confines containers', async () => {
    assert.match(await first.skep('info'), /Security Options:\n {2}apparmor\n/)
    const profile = ['busybox', 'cat', '/proc/self/attr/current']
    assert.equal(await first.skep('run', '--rm', ...profile), 'skep-default (enforce)')
    const unconfined = ['--security-opt', 'apparmor=unconfined']
    assert.equal(await first.skep('run', '--rm', ...unconfined, ...profile), 'unconfined')
  })

  it('lets the processes of a container with no-new-privileges signal and inspect each other', async () => {
    // skepd runs crun from another path, where AppArmor gives it no profile. A wrapper runs it from the package's.
    await first.output(`printf '#!/bin/sh\\nexec /usr/bin/crun "$@"\\n' > /opt/wrapper && chmod +x /opt/wrapper
      mkdir -p /etc/skep && echo '{"runtimes": {"wrapped": {"path": "/opt/wrapper"}}}' > /etc/skep/daemon.json
      systemctl restart skepd`)
    const script = `sleep 1000 & readlink /proc/$!/cwd; kill $! && { wait $! 2>/dev/null; echo $?; }
      mount -t tmpfs none /tmp 2>/dev/null || echo confined`
    const options = ['--runtime=wrapped', '--security-opt=no-new-privileges', '--cap-add=SYS_ADMIN', 'busybox']
    const label = await first.skep('run', '--rm', ...options, 'cat', '/proc/self/attr/current')
    assert.equal(label, 'crun//&skep-default (mixed)')
    assert.equal(await first.skep('run', '--rm', ...options, 'sh', '-c', script), '/\n143\nconfined')
    await first.skep('run', '-d', '--name=signalled', ...options, 'sh', '-c', serve)
    assert.equal(await first.skep('exec', 'signalled', 'sh', '-c', script), '/\n143\nconfined')
    await first.skep('exec', 'signalled', 'kill', '1')
    assert.equal(await first.skep('wait', 'signalled'), '3')
  })
})
