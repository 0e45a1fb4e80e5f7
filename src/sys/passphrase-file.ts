import { invalid, messageOf } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { decodeUtf8Lossily } from '#base/text-file.js'
import { parsePassphrase, passphraseBytesMax } from '#model/data/swarm-backup.js'
import { readFileWith } from './verified-file.js'

/** Throws `invalid` with the path. */
export async function readPassphraseFile(path: string): Promise<string> {
  const tooLong = (): Error => invalid(`it has more than ${passphraseBytesMax} bytes`)
  try {
    const content = await readFileWith(path, (file) => readAtMost(file, passphraseBytesMax + '\r\n'.length, tooLong))
    return parsePassphrase(decodeUtf8Lossily(content))
  } catch (thrown) {
    throw invalid(`cannot use the passphrase in ${path}: ${messageOf(thrown)}`, thrown)
  }
}
