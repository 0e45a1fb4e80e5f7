// The tests start skepd many hundred times, with flags of V8 that make it refuse the code that the build has stored.
//   node compiled-daemon.cjs SKEPD              stores V8's code for all functions of SKEPD, unless it is stored
//   node --require compiled-daemon.cjs SKEPD    runs SKEPD with the stored code, if it fits
// Either way, the daemon has no nightly schedules.
const { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } = require('node:fs')
const { createRequire } = require('node:module')
const { basename, dirname, join } = require('node:path')
const { cachedDataVersionTag, setFlagsFromString } = require('node:v8')
const { Script } = require('node:vm')

/** Labs with different versions of Node.js run at the same time. */
const folder = join(__dirname, '../../.cache/compiled-daemon', process.version)

/** V8 compares only the length of the source, so the name has to tell builds apart. The tag covers V8's flags. */
function codePathOf(program) {
  const { ino, mtimeMs } = statSync(`${program}.js`)
  return join(folder, `${cachedDataVersionTag()}-${ino}-${mtimeMs}`)
}

/**
 * Moves the default schedules of backups and drills to February 29, so that a test meets the same daemon at any time of day.
 * The product has no switch for this, because a switch could end a user's backups in silence.
 */
function withoutNightlySchedules(source) {
  return ['defaultBackupSchedule', 'defaultTestSchedule'].reduce((text, name) => {
    const pattern = new RegExp(`(${name} ?= ?"\\d+ \\d+) [^"]+"`)
    if (!pattern.test(text)) throw new Error(`skepd has no constant ${name}: correct its name in ${__filename}`)
    return text.replace(pattern, '$1 29 2 *"')
  }, source)
}

/** The build writes only ASCII. */
function compile(program, cachedData) {
  const filename = `${program}.js`
  return new Script(withoutNightlySchedules(readFileSync(filename, 'latin1')), { filename, cachedData })
}

function storeCode(program) {
  const path = codePathOf(program)
  if (existsSync(path)) return
  setFlagsFromString('--no-lazy')
  const script = compile(program)
  // V8 accepts code only if it was stored with the flags of the process that loads it.
  setFlagsFromString('--lazy')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${path}.new`, script.createCachedData(), { flush: true })
  renameSync(`${path}.new`, path)
}

function readCode(program) {
  try {
    return readFileSync(codePathOf(program))
  } catch {
    return undefined
  }
}

function useStoredCode() {
  const loadAsUsual = require.extensions['.js']
  require.extensions['.js'] = (loaded, path) => {
    if (basename(path) !== 'skepd') return loadAsUsual(loaded, path)
    return compile(path, readCode(path)).runInThisContext()(
      loaded.exports,
      createRequire(path),
      loaded,
      path,
      dirname(path),
    )
  }
}

if (require.main === module) storeCode(process.argv[2])
else useStoredCode()
