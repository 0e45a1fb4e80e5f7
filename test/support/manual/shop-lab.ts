import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { joinWords } from '#base/words.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { backupToolsFolder, createCheapRepository, s3Credentials, s3ServerArguments } from '../data/backup-tools.js'
import { eventually } from '../eventually.js'
import { LabClient } from '../http/lab-client.js'
import { copyForAllUsers } from '../../lab/public-copy.js'
import { NameServer } from '../networks/name-server.js'
import { Pebble } from '../http/pebble.js'
import { shopImages } from '../images/application-images.js'
import { mirrorFlags, mirrorOf, startMirror } from '../images/public-images.js'
import { uploadImage } from '../registries/upload-image.js'
import type { PageLab } from './page-lab.js'

const domain = 'shop.example.com'

/** Copies the shop as into a reader's clone, and returns the clone. */
export function cloneShop(pages: PageLab): string {
  const clone = join(pages.root, 'home/skep')
  copyForAllUsers(join(repositoryRoot, 'examples/shop'), join(clone, 'examples/shop'))
  return clone
}

/** The command in place of a step on the laptop that a test cannot take. Undefined for other steps. */
export function replaceLaptopStep(command: string, bucketCredentials: string): string | undefined {
  // The lab's laptop has skep, and no npm registry. test/unit/link.test.ts covers this step.
  if (command.startsWith('npm run link')) return 'true'
  if (!command.startsWith('nano .env ~/s3.env')) return undefined
  return `${joinWords(['printf', '%s', bucketCredentials])} >~/s3.env && sed -i 's/^DOMAIN=.*/DOMAIN=${domain}/' .env`
}

/** Puts the shop's images into the lab's mirror. */
export async function uploadShopImages(lab: Lab): Promise<void> {
  using mirror = new LabClient(lab.outside, `http://${mirrorOf(lab)}`, { address: lab.outside.publicAddress })
  for (const makeRecipe of shopImages) await uploadImage(mirror, makeRecipe(), { hasIndex: true })
}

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
    this.clone = cloneShop(pages)
    this.home = join(pages.lab.outside.folder, 'home')
    this.s3Address = `${pages.lab.outside.ipv4}:9000`
  }

  async start(sshd: string): Promise<void> {
    const { pages, names } = this
    const { lab } = pages
    await names.serveDaemons(lab.hosts)
    this.pebble = await Pebble.start({ host: lab.outside, nameServer: await names.serveHost(lab.outside) })
    mkdirSync(this.home, { recursive: true })
    // curl shows no progress on a reader's terminal, and trusts the authority there.
    writeFileSync(join(this.home, '.curlrc'), `silent\nshow-error\ncacert = ${await this.pebble.saveIssuingRoot()}\n`)
    await Promise.all([
      startMirror(lab).then(() => uploadShopImages(lab)),
      this.serveBucket(),
      ...lab.hosts.map((host) => host.startDaemon(mirrorFlags(lab))),
    ])
    this.ssh = await pages.serveSsh(sshd)
    this.pointDomainAt(lab.host(1))
    const acmeFlags = joinWords(this.pebble.swarmFlags)
    pages.adaptCommand = (command) => replaceLaptopStep(command, s3Credentials) ?? this.adaptCommand(command, acmeFlags)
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
    if (command.startsWith('skep swarm init --from')) {
      await powerCut(lab, lab.host(1))
      this.pointDomainAt(lab.host(2))
    }
    return command
      .replace('swarm init ssh:', `swarm init ${acmeFlags} ssh:`)
      .replace('https://s3.example.com', `http://${this.s3Address}`)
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
