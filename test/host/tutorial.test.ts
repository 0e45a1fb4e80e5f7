import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { waitFor, type Guest } from './guest.js'
import { guestInitFlags, Laptop } from './laptop.js'
import { addBareGuest, first, onBoth, second, startBare, superviseGuests } from './states.js'

const origin = 'https://shop.localhost'
const addUserWithSudo = `useradd -m ops && cp -r .ssh ~ops && chown -R ops ~ops &&
  echo 'ops ALL=NOPASSWD: ALL' >/etc/sudoers.d/ops`
const deletingMigration = `from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("shop", "0001_initial")]
    operations = [migrations.RunSQL("DELETE FROM shop_order")]
`

describe("the tutorial's way, from a laptop to bare hosts", function () {
  superviseGuests(this)
  // Each step builds on those before it. With `bail` from the start, a failure in another file would skip them all.
  afterEach(() => void this.bail(this.tests.some((test) => test.isFailed())))
  let laptop: Laptop

  before(async () => {
    await startBare()
    laptop = new Laptop([first, second], 'shop')
  })

  /** The items of the orders that the shop's worker has confirmed. */
  async function listOrders(guest: Guest): Promise<string[]> {
    const text = await laptop.curl(guest, `${origin}/orders.json`)
    const { orders } = JSON.parse(text) as { orders: { item: string; confirmed_by: number | null }[] }
    return orders.flatMap(({ item, confirmed_by }) => (confirmed_by ? [item] : [])).sort()
  }

  async function placeOrder(guest: Guest, item: string): Promise<void> {
    // Django only compares the header with the cookie.
    const token = 'x'.repeat(32)
    const csrf = ['-b', `csrftoken=${token}`, '-H', `X-CSRFToken: ${token}`, '-H', `Origin: ${origin}`]
    await laptop.curl(guest, origin, ...csrf, '-F', `item=${item}`, '-F', `attachment=a note;filename=${item}.txt`)
    await waitFor('the worker confirms the order', async () => (await listOrders(guest)).includes(item))
  }

  const waitForShop = (guest: Guest): Promise<string[]> => waitFor('the shop answers', () => listOrders(guest))

  it('installs skep over ssh, as a user with sudo', async () => {
    await first.output(addUserWithSudo)
    await laptop.skep('swarm', 'init', ...guestInitFlags, 'ssh://ops@skep1')
  })

  it('deploys the shop, which takes an order over HTTPS', async () => {
    // The guests reach no registry.
    await first.output('skep load -i /mnt/shop.tar')
    await laptop.skep('deploy')
    await laptop.trustSwarm(first)
    await placeOrder(first, 'honey')
  })

  it('backs the shop up, and proves that the backup restores', async () => {
    await laptop.skep('backup', 'setup', '/var/backups/skep', `--recovery-file=${join(laptop.folder, 'recovery.txt')}`)
    await laptop.skep('backup', 'test', 'shop')
    assert.deepEqual(await listOrders(first), ['honey'])
  })

  it('undoes a migration that has deleted the orders', async () => {
    writeFileSync(join(laptop.project, 'shop/migrations/0002_mistake.py'), deletingMigration)
    await laptop.skep('deploy')
    assert.deepEqual(await listOrders(first), [])
    await laptop.skep('stack', 'rollback', 'shop', '--data', '--yes')
    assert.deepEqual(await waitForShop(first), ['honey'])
  })

  it('adds a second host, which serves the shop too', async () => {
    await addBareGuest()
    await second.output(addUserWithSudo)
    await laptop.skep('node', 'add', 'ssh://ops@skep2')
    await waitForShop(second)
    await placeOrder(second, 'wax')
  })

  it('has all orders and uploads after a reboot of both hosts', async () => {
    const readBootIds = (): Promise<string[]> => onBoth((guest) => guest.output('cat /proc/sys/kernel/random/boot_id'))
    const before = await readBootIds()
    await laptop.skep('node', 'reboot', '--all', '--timeout=30m')
    for (const id of await readBootIds()) assert.ok(!before.includes(id))
    for (const orders of await onBoth(waitForShop)) assert.deepEqual(orders, ['honey', 'wax'])
    assert.equal(await laptop.curl(second, `${origin}/uploads/honey.txt`), 'a note')
    assert.equal(await first.skep('node', 'ls', '--format={{.Status}} {{.Availability}}'), 'Ready Active\nReady Active')
  })
})
