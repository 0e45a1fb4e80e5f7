import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinWords } from '#base/words.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { backupToolsFolder, createCheapRepository, s3Credentials, s3ServerArguments } from '../data/backup-tools.js'
import { eventually } from '../eventually.js'
import { LabClient } from '../http/lab-client.js'
import { copyForAllUsers } from '../../lab/public-copy.js'
import { NameServer } from '../networks/name-server.js'
import { Pebble } from '../http/pebble.js'
import { shopImages } from '../images/application-images.js'
import { mirrorFlags, startMirror } from '../images/public-images.js'
import { uploadImage } from '../registries/upload-image.js'
import type { PageLab } from './page-lab.js'

const domain = 'shop.example.com'

/** The lab for the README and the tutorial: a clone, servers, a domain, a certificate authority and a bucket. */
export class ShopLab implements AsyncDisposable {
  readonly clone: string
  private readonly home: string
  private readonly s3Address: string
  private readonly names = new NameServer((name) => (name === domain ? this.addresses : []))
  /** The addresses at which the domain points. */
  private addresses: string[] = []
  private pebble: Pebble | undefined
  private ssh: Disposable | undefined

  constructor(private readonly pages: PageLab) {
    this.clone = join(pages.root, 'home/skep')
    this.home = join(pages.lab.outside.folder, 'home')
    this.s3Address = `${pages.lab.outside.ipv4}:9000`
  }

  /** The daemons pull through `mirrorProxy`, if that address is given. */
  async start(sshd: string, mirrorProxy?: string): Promise<void> {
    const { pages, names } = this
    const { lab } = pages
    copyForAllUsers(join(repositoryRoot, 'examples/shop'), join(this.clone, 'examples/shop'))
    await names.serveDaemons(lab.hosts)
    this.pebble = await Pebble.start({ host: lab.outside, nameServer: await names.serveHost(lab.outside) })
    mkdirSync(this.home, { recursive: true })
    // curl shows no progress on a reader's terminal, and trusts the authority there.
    writeFileSync(join(this.home, '.curlrc'), `silent\nshow-error\ncacert = ${await this.pebble.saveIssuingRoot()}\n`)
    await Promise.all([
      this.serveImages(),
      this.serveBucket(),
      ...lab.hosts.map((host) => host.startDaemon(mirrorFlags(lab, mirrorProxy))),
    ])
    this.ssh = await pages.serveSsh(sshd)
    this.pointDomainAt(lab.host(1))
    const acmeFlags = joinWords(this.pebble.swarmFlags)
    pages.adaptCommand = (command) => this.adaptCommand(command, acmeFlags)
  }

  pointDomainAt(...hosts: LabHost[]): void {
    this.addresses = hosts.map(({ ipv4 }) => ipv4)
    this.pages.setLaptopNames(...this.addresses.map((address) => `${address} ${domain}`))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.ssh?.[Symbol.dispose]()
    this.names[Symbol.dispose]()
    await this.pebble?.[Symbol.asyncDispose]()
  }

  private async adaptCommand(command: string, acmeFlags: string): Promise<string> {
    const { lab } = this.pages
    // The lab's laptop has skep, and no npm registry. test/unit/link.test.ts covers this step.
    if (command.startsWith('npm run link')) return 'true'
    if (command.startsWith('nano .env ~/s3.env')) {
      writeFileSync(join(this.home, 's3.env'), s3Credentials)
      return `sed -i 's/^DOMAIN=.*/DOMAIN=${domain}/' .env`
    }
    if (command.startsWith('skep swarm init --from')) {
      await powerCut(lab, lab.host(1))
      this.pointDomainAt(lab.host(2))
    }
    return command
      .replace('swarm init ssh:', `swarm init ${acmeFlags} ssh:`)
      .replace('https://s3.example.com', `http://${this.s3Address}`)
  }

  private async serveImages(): Promise<void> {
    const { lab } = this.pages
    using mirror = new LabClient(lab.outside, `http://${await startMirror(lab)}`, {
      address: lab.outside.publicAddress,
    })
    for (const makeRecipe of shopImages) await uploadImage(mirror, makeRecipe(), { hasIndex: true })
  }

  /** The server ends with the lab. */
  private async serveBucket(): Promise<void> {
    const { folder, outside } = this.pages.lab
    const directory = join(folder, 's3')
    await createCheapRepository(join(directory, 'backups'))
    outside.spawn(join(backupToolsFolder, 'rclone'), s3ServerArguments(directory, this.s3Address), { stdio: 'ignore' })
    await eventually('S3 answers', () => outside.http(`http://${this.s3Address}/`), { timeoutMs: 60_000 })
  }
}
