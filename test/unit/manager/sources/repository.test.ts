import { strict as assert } from 'node:assert'
import { gitFailure, isNamed } from '#daemon/sources/git.js'
import { changeRepository } from '#manager/sources/repository.js'
import type { SourceChange } from '#model/stacks/source-requests.js'
import type { Repository } from '#model/stacks/stack-source.js'
import { someHostKey } from '#test/support/sources/fake-git-host.js'

describe('the repository of a followed stack', () => {
  const [shop, lib] = ['https://git.example.com/acme/shop.git', 'https://git.example.com/acme/lib.git']
  const ssh = { url: 'git@git.example.com:acme/shop.git', hostKeys: [someHostKey] }
  const blank = { stack: 'shop', files: [], hostKeys: [], variables: {}, removedVariables: [] }
  const by = (isAdmin: boolean) => (change: Partial<SourceChange>, old?: Repository) =>
    changeRepository(old, { ...blank, ...change }, isAdmin)
  const [byAdmin, byDeployer] = [by(true), by(false)]

  it('has its token only for the repositories that the giver has named', () => {
    const given = byDeployer({ url: shop, password: 'token', submodules: ['../lib.git'] })
    assert.deepEqual(byDeployer({ branch: 'next' }, given).submodules, [lib])
    for (const url of [shop, lib, 'https://ann@GIT.example.com/acme/lib/']) assert.ok(isNamed(given, url), url)
    for (const url of [`${lib}/../pay`, `${lib}/pay`, lib.replace('lib', 'library'), lib.replace('.com', '.com:8443')])
      assert.ok(!isNamed(given, url), url)
    assert.deepEqual(byAdmin({ password: 'wider' }, given).submodules, [])
    assert.deepEqual(byDeployer({ submodules: [''] }, given).submodules, [])
    const moved = byDeployer({ url: `${shop}/../pay` }, given)
    assert.deepEqual([moved.password, moved.submodules], ['', []])
    assert.throws(() => byAdmin({ submodules: ['https://other.example.com/lib'] }, given), /token is not for/)
    assert.throws(() => byAdmin({ submodules: ['vendor/lib'] }, given), /not the path of the submodule/)
  })

  it('lets only an admin take stored credentials further', () => {
    const caCertificate = '-----BEGIN CERTIFICATE-----'
    const withToken = byAdmin({ url: shop, password: 'token' })
    for (const change of [{ submodules: [lib] }, { caCertificate }]) {
      assert.throws(() => byDeployer(change, withToken), /only an admin may .* stored token/)
      assert.equal(byDeployer({ ...change, password: 'own' }, withToken).password, 'own')
      assert.equal(byAdmin(change, withToken).password, 'token')
    }
    for (const more of [{}, { password: '' }])
      assert.throws(() => byDeployer({ submodules: ['../lib'], ...more }, byAdmin(ssh)), /only an admin .* deploy key/)
  })

  it('gets a new deploy key with a new URL', () => {
    const first = byAdmin(ssh)
    assert.equal(byDeployer(ssh, first).privateKey, first.privateKey)
    assert.notEqual(byDeployer({ ...ssh, url: 'git@git.example.com:acme/pay.git' }, first).privateKey, first.privateKey)
  })

  it('takes the URLs that Azure DevOps and Bitbucket show, or says what they need', () => {
    const url = 'https://acme@dev.azure.com/acme/My%20Shop/_git/shop'
    const azure = byAdmin({ url, password: 'token' })
    assert.deepEqual([azure.url, azure.username], [url.replace('acme@', ''), 'acme'])
    assert.deepEqual(byDeployer({ url }, azure), azure)
    assert.equal(byAdmin({ url, password: 'token', username: 'ann' }).username, 'ann')
    for (const old of [undefined, azure])
      assert.throws(() => byAdmin({ url: url.replace('acme@', 'token@') }, old), /has a user name or a token/)
    assert.throws(() => byAdmin({ url: url.replace('@', ':token@'), password: 'token' }), /has credentials/)
    assert.throws(() => byAdmin({ ...ssh, url: 'git@ssh.dev.azure.com:v3/acme/a/shop' }), /Give the HTTPS URL/)
    const bitbucket = byAdmin({ url: 'https://ann@bitbucket.org/acme/shop.git', password: 'token' })
    const refusal = { code: 128, stdout: '', stderr: 'fatal: could not read Username' }
    assert.match(gitFailure(bitbucket, refusal).message, /--username x-token-auth/)
  })

  it('refuses a host key that is revoked, cut short, or no key', () => {
    const rows: [string[], RegExp][] = [
      [[`host ${someHostKey}`, `@revoked * ${someHostKey}`], /marked as revoked/],
      [[someHostKey.slice(0, -4)], /incomplete/],
      [['SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU'], /no file or fingerprint/],
    ]
    for (const [hostKeys, reason] of rows) assert.throws(() => byAdmin({ ...ssh, hostKeys }), reason)
  })
})
