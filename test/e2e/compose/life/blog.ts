import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { stretchByLoad } from '../../../support/eventually.js'
import type { LabRequest } from '../../../support/http/lab-client.js'
import { Application, type Upload, type Version } from './application.js'
import type { Servers } from './servers.js'

const password = 'correct-horse-battery'
const overrideFile = 'compose.override.yml'
/** A feed costs less than half as much as a page of the theme. */
const feed = '/?feed=rss2&p=1'
const postsPerPage = 100
const exampleMegabytes = 64

const form = (fields: Record<string, string>): LabRequest => ({
  method: 'POST',
  headers: { 'content-type': 'application/x-www-form-urlencoded' },
  body: String(new URLSearchParams(fields)),
})

/** examples/wordpress. A version is a change of its configuration, which also makes PHP name the version in a header. */
export class Blog extends Application {
  readonly volumes = ['db', 'html']
  readonly databases = ['db']
  readonly access = { ports: [{ port: 8080 }], routes: [{ url: `https://blog.localhost${feed}` }] }
  private nonce = ''

  constructor(servers: Servers) {
    super(servers, 'blog', 'wordpress')
    this.writeFiles(this.serving)
    appendFileSync(join(this.directory, '.env'), `\nCOMPOSE_FILE=compose.yml:${overrideFile}\n`)
  }

  writeFiles({ number, flaw, uploadMegabytes = exampleMegabytes }: Version): void {
    const php = `header('X-Version: ${number}'); header('X-Upload-Limit: ' . ini_get('upload_max_filesize'));`
    const wordpress = {
      environment: { WORDPRESS_CONFIG_EXTRA: php },
      ...(flaw === 'crashes' && { command: ['apache2-foreground', '-c', 'Include /missing.conf'] }),
    }
    writeFileSync(join(this.directory, overrideFile), JSON.stringify({ services: { wordpress } }))
    this.editFile('uploads.ini', (text) => text.replaceAll(`${exampleMegabytes}M`, `${uploadMegabytes}M`))
  }

  /** Installs WordPress, and logs in. */
  async setUp(): Promise<void> {
    const account = { user_name: 'ada', admin_email: 'ada@example.com', admin_password: password }
    const site = { ...account, admin_password2: password, weblog_title: 'Blog' }
    await this.browser.expect(200, '/wp-admin/install.php?step=2', form(site))
    await this.browser.expect(302, '/wp-login.php', form({ log: account.user_name, pwd: password }))
    this.nonce = (await this.browser.expect(200, '/wp-admin/admin-ajax.php?action=rest-nonce')).body
  }

  /** Logs in with the form, and waits for the list of posts. */
  async logIn(page: Page): Promise<void> {
    page.setDefaultTimeout(stretchByLoad(90_000))
    await page.goto(`${this.browser.origin}/wp-admin/edit.php`)
    // The form moves the focus a moment after it has loaded, which would misdirect the typing.
    await page.locator('#user_login:focus').fill('ada')
    await page.locator('#user_pass').fill(password)
    await page.locator('#wp-submit').click()
    await page.locator('a.row-title', { hasText: 'write' }).first().waitFor()
  }

  async visit(): Promise<void> {
    await this.browser.expect(200, feed)
  }

  async addRow(title: string): Promise<void> {
    await this.call(201, 'posts&_fields=id', form({ title, status: 'publish' }))
  }

  async addUpload(name: string, content: string): Promise<Upload> {
    const headers = { 'content-type': 'text/plain', 'content-disposition': `attachment; filename=${name}` }
    const request = { method: 'POST', headers, body: content }
    const { source_url: url } = await this.call<{ source_url: string }>(201, 'media&_fields=source_url', request)
    return { path: new URL(url).pathname, content }
  }

  async listRows(): Promise<string[]> {
    const titles: string[] = []
    for (;;) {
      const query = `posts&_fields=title&orderby=id&order=asc&per_page=${postsPerPage}&offset=${titles.length}`
      const page = await this.call<{ title: { rendered: string } }[]>(200, query)
      titles.push(...page.map(({ title }) => title.rendered))
      if (page.length < postsPerPage) return titles
    }
  }

  async fetchReport(): Promise<Record<string, unknown>> {
    const { headers } = await this.browser.expect(200, '/')
    return { wordpress: Number(headers['x-version']), uploadLimit: headers['x-upload-limit'] }
  }

  expectedReport(): Record<string, unknown> {
    return { wordpress: this.serving.number, uploadLimit: `${this.serving.uploadMegabytes ?? exampleMegabytes}M` }
  }

  /** Calls WordPress's REST API. */
  private async call<T>(status: number, route: string, request: LabRequest = {}): Promise<T> {
    const headers = { ...request.headers, 'x-wp-nonce': this.nonce }
    return JSON.parse(
      (await this.browser.expect(status, `/?rest_route=/wp/v2/${route}`, { ...request, headers })).body,
    ) as T
  }
}
