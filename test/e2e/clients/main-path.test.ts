import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startLab } from '../../lab/swarm.js'

/** Debian's python3-docker: containers, execs, volumes, networks, images, events, and a service. */
const python = `
import docker, io, os, sys, tarfile, time
client = docker.from_env()
assert client.ping() and client.version()['ApiVersion']

assert client.containers.run('busybox', ['echo', 'hello'], remove=True) == b'hello\\n'
try:
    client.containers.run('busybox', ['sh', '-c', 'echo bad >&2; exit 3'])
    sys.exit('a failed command passed')
except docker.errors.ContainerError as error:
    assert error.exit_status == 3 and error.stderr == b'bad\\n', error
try:
    client.containers.get('nobody')
    sys.exit('found nobody')
except docker.errors.NotFound as error:
    assert 'No such container: nobody' in str(error), error

network = client.networks.create('py')
volume = client.volumes.create('pyvol', labels={'a': 'b'})
web = client.containers.run('busybox', ['sh', '-c', 'echo up; exec httpd -f -h /data'], name='pyweb', detach=True,
                            network='py', volumes={'pyvol': {'bind': '/data'}}, stop_signal='SIGKILL', mem_limit='64m')
data = io.BytesIO()
with tarfile.open(fileobj=data, mode='w') as archive:
    entry = tarfile.TarInfo('index.html')
    entry.size = 4
    archive.addfile(entry, io.BytesIO(b'page'))
assert web.put_archive('/data', data.getvalue())
assert client.containers.run('busybox', ['sh', '-c', 'until wget -q -O - http://pyweb/; do sleep 0.1; done'], network='py', remove=True) == b'page'
chunks, stat = web.get_archive('/data/index.html')
assert stat['size'] == 4 and tarfile.open(fileobj=io.BytesIO(b''.join(chunks))).extractfile('index.html').read() == b'page'
result = web.exec_run(['sh', '-c', 'echo out; echo err >&2; exit 4'], demux=True)
assert result.exit_code == 4 and result.output == (b'out\\n', b'err\\n'), result
terminal = client.api.exec_create(web.id, ['echo', 'shown'], tty=True)
assert client.api.exec_start(terminal) == b'shown\\r\\n'
assert web.logs() == b'up\\n' and web.stats(stream=False)['memory_stats']['limit'] == 64 << 20
assert web.top()['Processes'] and web.diff() is not None
web.rename('renamed')
web.pause(); web.reload(); assert web.status == 'paused'; web.unpause()
web.restart(timeout=0)
web.stop(timeout=0)
assert web.wait()['StatusCode'] == 137

linked = client.containers.run('busybox', ['sleep', '100'], name='target', detach=True, stop_signal='SIGKILL', environment={'COLOUR': 'red'})
shown = client.containers.run('busybox', ['sh', '-c', 'env; cat /etc/hosts'], links={'target': 'db-1'}, remove=True).decode()
asker = client.containers.run('busybox', ['sleep', '100'], links={'target': 'db-1'}, detach=True, stop_signal='SIGKILL', runtime='runc')
assert b'DB_1_ENV_COLOUR=red' in asker.exec_run('env').output and asker.exec_run('test -f /.dockerenv').exit_code == 0
assert asker.attrs['HostConfig']['Runtime'] == 'runc' and '/proc/kcore' in asker.attrs['HostConfig']['MaskedPaths']
asker.remove(force=True)
assert 'DB_1_ENV_COLOUR=red' in shown and '/db-1\\n' in shown and '\\tdb-1 ' in shown, shown

image = web.commit('py/made', 'v1', changes='CMD ["echo", "made"]')
assert client.containers.run('py/made:v1', remove=True) == b'made\\n'
built, log = client.images.build(fileobj=io.BytesIO(b'FROM busybox\\nRUN echo red >&2\\nCMD ["echo", "built"]\\n'), tag='py/built', rm=True)
assert any(line.get('stream') == '\\x1b[91mred\\n\\x1b[0m' for line in log)
assert client.containers.run('py/built', remove=True) == b'built\\n'
saved = b''.join(built.save(named=True))
client.images.remove('py/built')
assert client.images.load(saved)[0].id == built.id
assert [one for one in client.events(since=0, until=int(time.time()) + 1, decode=True) if one['Action'] == 'rename']

for container in (web, linked):
    container.remove(force=True)
network.remove(); volume.remove()

client.swarm.init(advertise_addr=os.environ['ADDRESS'])
assert [node.attrs['Status']['State'] for node in client.nodes.list()] == ['ready']
secret = client.secrets.create(name='word', data=b'hidden')
service = client.services.create('busybox', ['sh', '-c', 'cat /run/secrets/word; sleep 1000'], name='pyservice',
                                 secrets=[docker.types.SecretReference(secret.id, 'word')], stop_grace_period=0)
assert service.update(labels={'a': 'b'}, fetch_current_spec=True) is not None
service.reload(); assert service.scale(2)
service.reload(); assert service.attrs['Spec']['Mode']['Replicated']['Replicas'] == 2
service.remove(); secret.remove()
client.swarm.leave(force=True)
print('done')
`

describe("the main path of Docker's SDKs", function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('runs a program that uses python3-docker', async () => {
    const script = join(host.folder, 'sdk.py')
    writeFileSync(script, python)
    const env = { DOCKER_HOST: `unix://${host.socketPath}`, HOME: host.folder, ADDRESS: host.ipv4 }
    assert.equal(await host.runOk('/usr/bin/python3', [script], { env, timeoutMs: 150_000 }), 'done')
  })
})
