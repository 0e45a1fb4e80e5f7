import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { printLogs } from '../../lab/swarm.js'
import { mirrorOf, startWithPublicImages } from '../../support/images/public-images.js'
import { PageLab } from '../../support/manual/page-lab.js'

const guide = 'docs/guides/follow-image.md'

/**
 * The page's hidden steps run this script in place of the image's publisher. It pushes nginx with the instruction `$1`,
 * and waits for a revision that matches `$2`. The end of a hold makes skep ask the registry at once.
 */
const publishScript = (mirror: string): string => `set -e
skep stack hold --reason publishing shop
printf 'FROM nginx:alpine\\n%s\\n' "$1" | skep build --push -t ${mirror}/library/nginx:alpine -
skep stack resume shop
until skep stack history --format '{{.Number}} {{.Outcome}}' shop | grep "$2"; do sleep 0.5; done
`

describe('the guide for following an image', function () {
  this.timeout(600_000)
  let pages: PageLab

  beforeEach(async () => {
    pages = await PageLab.create({ hosts: 1 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
    await pages?.lab.close()
  })

  it('deploys a good image, and keeps it when a bad one is published', async () => {
    const { lab } = pages
    const directory = join(lab.folder, 'root/home')
    await startWithPublicImages(lab, 'nginx:alpine')
    await lab.host(1).skep('swarm', 'init')
    writeFileSync(join(directory, 'publish.sh'), publishScript(mirrorOf(lab)))
    await pages.follow(guide, directory)
  })
})
