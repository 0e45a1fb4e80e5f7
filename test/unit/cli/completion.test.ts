import { strict as assert } from 'node:assert'
import { exec } from '#sys/exec.js'
import { runLine } from './support/run-line.js'

/**
 * Returns bash's completions for the last word of a command line. Names come from a fake `skep`, which prints its own
 * arguments, and a text that would run a command if bash evaluated it.
 */
async function completions(script: string, ...words: string[]): Promise<string> {
  const ask = `skep() { echo "$*" | tr -d '{}' | tr ' ' _; echo '$(echo run)'; }; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _skep; echo "\${COMPREPLY[*]}"`
  const { code, stdout, stderr } = await exec('bash', ['-c', `${script}\n${ask}`, 'bash', 'skep', ...words])
  assert.equal(code, 0, stderr)
  return stdout.trimEnd()
}

describe('shell completion', () => {
  const script = async (shell: string): Promise<string> => (await runLine(`completion ${shell}`)).stdout

  it('offers commands, flags and names in bash', async () => {
    const bash = await script('bash')
    assert.equal(await completions(bash, 'serv'), 'service')
    assert.equal(await completions(bash, '-H', 'unix:///x', 'stack', 'd'), 'deploy')
    assert.equal(await completions(bash, 'run', '--nam'), '--name')
    // The first word of the usage line selects the names, for aliases and commands without their noun too.
    for (const words of [
      ['service', 'ps'],
      ['service', 'rm', '-x'],
    ])
      assert.equal(await completions(bash, ...words, ''), 'service_ls_--format_.Name')
    assert.equal(await completions(bash, 'rm', '-f', ''), 'ps_-a_--format_.Names')
    assert.equal(await completions(bash, 'run', ''), 'images_--format_.Repository:.Tag')
    assert.equal(await completions(bash, 'node', 'inspect', ''), 'node_ls_--format_.Hostname')
    assert.equal(await completions(bash, 'compose', 'exec', ''), 'compose_config_--services')
  })

  it('offers no names for new objects, or where a path is expected', async () => {
    const bash = await script('bash')
    for (const words of [['volume', 'create'], ['secret', 'create'], ['load'], ['build']])
      assert.equal(await completions(bash, ...words, ''), '')
  })

  it("loads zsh's completion system if nothing has", async () => {
    // bash understands the lines after the function too.
    const ending = (await script('zsh')).split('\n}\n').at(-1)
    const { stdout } = await exec('bash', [
      '-c',
      `autoload() { :; }; compinit() { compdef() { echo "$*"; }; }\n${ending}`,
    ])
    assert.equal(stdout, '_skep skep\n')
  })

  it('offers the same names in zsh and fish', async () => {
    assert.match(
      await script('zsh'),
      /'skep service ps'\)\n +names=\(\)\n +options=\(.*\)\n +listing='service ls --format \{\{\.Name\}\}' ;;/,
    )
    assert.match(
      await script('fish'),
      /__skep_at "skep service ps"' -f -a '\(skep service ls --format "\{\{\.Name\}\}" 2>\/dev\/null\)'/,
    )
  })
})
