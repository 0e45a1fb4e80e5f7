import { ensureSystemDisk, imagesArchive, makeFilesDisk } from './disks.js'
import { Guest, waitFor } from './guest.js'

export const first = new Guest(1)
export const second = new Guest(2)
// Each run copies it from the first.
process.once('exit', () => second.removeDisk())

export const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends'
export const serve =
  'trap "exit 3" TERM; mkdir /w; echo hello > /w/index.html; httpd -p 80 -h /w; while :; do sleep 1; done'
/** A shell command after which systemd does not start a killed skepd again. */
export const noRestart = `printf '[Service]\\nRestart=no\\n' | systemctl edit --stdin skepd`

/** Waits for both even if one fails, so that no work reaches into the next test. */
export async function onBoth<T>(work: (guest: Guest) => Promise<T>): Promise<T[]> {
  const results = [first, second].map(work)
  await Promise.allSettled(results)
  return Promise.all(results)
}

let disks: Promise<void> | undefined
const ensureDisks = (): Promise<void> => (disks ??= ensureSystemDisk(first).then(makeFilesDisk))

/** Each of these saves a state of the guests, under its own name. */
const makers = {
  /** The first guest has skep's package with a lower version number, and the image busybox. */
  async installed(): Promise<void> {
    await onBoth((guest) => guest.kill())
    await ensureDisks()
    await first.startFresh()
    await first.output(`${apt} install /mnt/older.deb`)
    await first.skep('load', '-i', imagesArchive)
    await first.save('installed')
  },

  /** It runs the containers `web`, which is published, and `deaf`, which ignores its stop signal. */
  async running(): Promise<void> {
    await restore('installed')
    await first.skep('run', '-d', '--name=web', '--restart=unless-stopped', '-p=8080:80', 'busybox', 'sh', '-c', serve)
    const deaf = ['busybox', 'sh', '-c', 'trap "" TERM; while :; do sleep 5; done']
    await first.skep('run', '-d', '--name=deaf', '--restart=always', '--stop-timeout=5', ...deaf)
    await first.save('running')
  },

  /**
   * It is also a swarm of one node. The container `web` has port 8080, the container `spare` 8082, and the service `site`
   * 8081 and 8083. All answer "hello".
   */
  async published(): Promise<void> {
    await restore('running')
    await first.skep('run', '-d', '--name=spare', '--restart=always', '-p=8082:80', 'busybox', 'sh', '-c', serve)
    await first.skep('swarm', 'init', '--advertise-addr=eth0', '--dispatcher-heartbeat=1m')
    await createService('site', ['-p=8081:80', '-p=8083:80'], serve)
    await waitForTask(first, 'site')
    await first.save('published')
  },

  /**
   * The first guest is a manager and the second a worker. Each has a task of the service `web`, which answers with its
   * host's name: on the network `wide`, at port 8080, and at https://web.localhost.
   */
  async swarm(): Promise<void> {
    await ensureSaved('installed')
    await onBoth((guest) => guest.kill())
    await second.copy(first)
    await onBoth((guest) => guest.restore('installed'))
    await onBoth(plugWire)
    // The clock of a busy guest is slow, so its heartbeats are late for an idle one.
    await first.skep('swarm', 'init', `--advertise-addr=${first.address}`, '--dispatcher-heartbeat=1m')
    const token = await first.skep('swarm', 'join-token', '-q', 'worker')
    await second.skep(
      'swarm',
      'join',
      `--advertise-addr=${second.address}`,
      `--token=${token}`,
      `${first.address}:2377`,
    )
    await first.skep('network', 'create', '--driver=overlay', '--attachable', 'wide')
    const placement = ['--mode=global', '--hostname={{.Node.Hostname}}', '--limit-memory=64M']
    const access = ['--network=wide', '-p=8080:80', '--http=web.localhost=80']
    await createService('web', [...placement, ...access], 'hostname > /www/index.html; exec httpd -f -p 80 -h /www')
    await onBoth((guest) => waitForTask(guest, 'web'))
    const authority = await waitFor('the swarm has an authority for HTTPS', () => first.skep('http', 'ca'))
    await onBoth((guest) => guest.output(`echo '${authority}' > /root/ca.pem`))
    await onBoth((guest) => guest.halt())
    await onBoth((guest) => guest.save('swarm'))
  },
}

type State = keyof typeof makers
const saved = new Map<State, Promise<void>>()

/** A run makes each state once, when the first test asks for it. */
async function ensureSaved(state: State): Promise<void> {
  if (!saved.has(state)) saved.set(state, makers[state]())
  await saved.get(state)
}

async function restore(state: State): Promise<void> {
  await ensureSaved(state)
  await onBoth((guest) => guest.kill())
  await (state === 'swarm' ? onBoth((guest) => guest.restore(state)) : first.restore(state))
}

/** Starts the first guest without skep. Its clock is set, because a client outside of it checks certificates. */
export async function startBare(): Promise<void> {
  await onBoth((guest) => guest.kill())
  await ensureDisks()
  await first.startFresh()
  await first.kill()
  // A copy would replace the second guest's half of that state.
  if (!saved.has('swarm')) await second.copy(first)
  await restoreBare(first, Math.floor(Date.now() / 1000))
}

/** Starts the second guest too. It gets the time of the first, whose clock falls behind while it is busy. */
export async function addBareGuest(): Promise<void> {
  await restoreBare(second, Number(await first.output('date +%s')))
}

async function restoreBare(guest: Guest, nowSeconds: number): Promise<void> {
  await guest.restore('booted')
  await guest.output(`date -s @${nowSeconds}`)
  await plugWire(guest)
  // apt would wait minutes for mirrors that the guests cannot reach.
  await guest.output(': > /etc/apt/sources.list')
}

/** Starts each test of a suite from a saved state. */
export function startFrom(suite: Mocha.Suite, state: State): void {
  superviseGuests(suite)
  suite.beforeEach(() => restore(state))
}

/** Gives a suite the time that guests need, prints their logs after a failure, and turns them off at its end. */
export function superviseGuests(suite: Mocha.Suite): void {
  suite.timeout(120 * 60_000)
  suite.afterEach(async function () {
    if (this.currentTest?.state !== 'passed') await onBoth(printLog)
  })
  suite.afterAll(() => onBoth((guest) => guest.kill()))
}

async function printLog(guest: Guest): Promise<void> {
  if (guest.isRunning) console.log((await guest.run('journalctl -u skepd -n 40')).stdout)
}

/** A copy has the name and hardware address of its original. The new ones last through a reboot. */
function plugWire(guest: Guest): Promise<string> {
  const settings = `[Match]\nName=eth1\n[Link]\nMACAddress=52:54:00:00:02:0${guest.number}
[Network]\nAddress=${guest.address}/24\nLinkLocalAddressing=no`
  return guest.output(`hostname ${guest.name} && echo '${settings}' > /etc/systemd/network/81-wire.network &&
    networkctl reload && /usr/lib/systemd/systemd-networkd-wait-online --interface=eth1:routable`)
}

/** Creates a service that runs a shell script below the host's init program. */
export async function createService(name: string, options: readonly string[], script: string): Promise<void> {
  const flags = ['--detach', '--no-resolve-image', '--init', `--name=${name}`, ...options]
  await first.skep('service', 'create', ...flags, 'busybox', 'sh', '-c', script)
}

/** The id of the service's container on this guest. */
export function waitForTask(guest: Guest, service: string): Promise<string> {
  const filters = [`--filter=label=com.docker.swarm.service.name=${service}`, '--filter=status=running']
  return waitFor(
    `${service} runs on ${guest.name}`,
    async () => (await guest.skep('ps', '-q', ...filters)) || undefined,
  )
}
