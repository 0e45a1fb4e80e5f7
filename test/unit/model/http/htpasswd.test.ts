import { strict as assert } from 'node:assert'
import { parseHtpasswd } from '#model/http/htpasswd.js'

const bcrypt = '$2y$04$JYnCbDj8HawnR4mvW7f5AOtu2prTlyvh9opnGysSLSd3a4MCRrl.G'
const otherHashes = [
  '$5$saltsalt$0rl.MZtoLLPP3X0Rdl8riRnphIcAXJY27/aOAyK2hB5',
  '$6$saltsalt$pauPrmdmG4BTE9h2HPmywiw152IFch6BJCEsaY6D.PLTfpV8sqvXwWdyfsgVgozkYH9B80bAip/08R2BPH2xk/',
  '$1$saltsalt$6SNdNaZLKst2LlSm7oPPL1',
  '$y$j9T$saltsaltsaltsalt$Mkop2YSmqnE/srxZXCgSM8Zno4NJ3fN6dZnE9U8QZpC',
]
const apr1 = '$apr1$saltsalt$x78Y39ym2RjUNQHTLgwHz/'

describe('the users of basic authentication', () => {
  it('may have each hash that crypt(3) knows', () => {
    const lines = [bcrypt, ...otherHashes].map((hash, at) => `user${at}@example.com:${hash}\n`).join('')
    assert.deepEqual([...parseHtpasswd(Buffer.from(lines)).values()], [bcrypt, ...otherHashes])
  })

  it('are read with any line ending, a byte-order mark, comments and as UTF-16', () => {
    for (const end of ['\n', '\r\n', '\r'])
      for (const encoding of ['utf8', 'utf16le'] as const) {
        const text = ['\ufeffann:' + bcrypt, '', '# staff', ` bob:${bcrypt}:Bob B.`].join(end)
        assert.deepEqual(Object.fromEntries(parseHtpasswd(Buffer.from(text, encoding))), { ann: bcrypt, bob: bcrypt })
      }
  })

  it('are refused with the number of the line, but without its text', () => {
    for (const [line, message] of [
      ['hunter2', /^line 2 is not USER:HASH/],
      ['bob:hunter2', /^line 2 has no complete hash/],
      ['bob:', /^line 2 has no complete hash/],
      [`bob:${bcrypt.slice(0, -1)}`, /^line 2 has no complete hash/],
      [`bob:${bcrypt} groups admin`, /^line 2 has no complete hash/],
      [`bob:${apr1}`, /^line 2 has a hash that HAProxy cannot check.*htpasswd -nB/],
      ['bob:{SHA}GpHWL3ymc5liWkNopqtdSjuqYHM=', /^line 2 has a hash that HAProxy cannot check/],
      [`bob:${bcrypt.replaceAll('$', '$$$$')}`, /^line 2 has doubled dollar signs/],
      [`bob:${bcrypt.replace('$04$', '$13$')}`, /^line 2 has a hash that takes too long/],
      [`hunter2 b:${bcrypt}`, /^line 2 needs a user name/],
      [`ann:${bcrypt}`, /^line 2 repeats a user/],
    ] as const)
      assert.throws(
        () => parseHtpasswd(Buffer.from(`ann:${bcrypt}\n${line}\n`)),
        (thrown: Error) => message.test(thrown.message) && !thrown.message.includes('hunter2'),
        line,
      )
    assert.throws(() => parseHtpasswd(Buffer.from('# nobody\n')), /no user/)
  })
})
