import type { Entry } from './entries.js'

/** Quotes a text for POSIX shells. */
const shellQuote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`

/** Shell patterns for the words that lead to a subcommand. */
const subcommandPatterns = (entries: readonly Entry[]): string =>
  entries
    .slice(1)
    .map(({ path }) => shellQuote(path))
    .join('|')

/** For `source <(skep completion bash)`. Names come from the daemon, and file names complete everything else. */
export function bashScript(entries: readonly Entry[]): string {
  const cases = entries.map(({ path, commands, flags, listing }) => {
    const words = [...commands.map(({ name }) => name), ...flags.map(({ name }) => `--${name}`)]
    return `    ${shellQuote(path)}) words=${shellQuote(words.join(' '))}${listing === undefined ? '' : ` listing=${shellQuote(listing)}`} ;;`
  })
  return `# bash completion for skep
_skep() {
  local cur=\${COMP_WORDS[COMP_CWORD]} at=skep words='' listing='' i
  for ((i = 1; i < COMP_CWORD; i++)); do
    case "$at \${COMP_WORDS[i]}" in
      ${subcommandPatterns(entries)}) at="$at \${COMP_WORDS[i]}" ;;
    esac
  done
  case "$at" in
${cases.join('\n')}
  esac
  # List flags only after a dash: they would hide the file names.
  if [[ $cur != -* ]]; then
    words=$(printf '%s\\n' $words | grep -v '^-')
    # Others chose these names. The shell would run a command between $( and ) in them, so leave such names out.
    [[ -z $listing ]] || words+=" $(skep $listing 2>/dev/null | grep -x '[[:alnum:]_.:/@+,=-]*')"
  fi
  COMPREPLY=($(compgen -W "$words" -- "$cur"))
}
complete -o default -F _skep skep
`
}

/** Save it as `_skep` in a directory of `$fpath`, or source it. */
export function zshScript(entries: readonly Entry[]): string {
  const formatCandidate = (name: string, help: string): string => shellQuote(`${name.replaceAll(':', '\\:')}:${help}`)
  const cases = entries.map(({ path, commands, flags, listing }) => {
    const names = commands.map(({ name, summary }) => formatCandidate(name, summary))
    const options = flags.map(({ name, help }) => formatCandidate(`--${name}`, help))
    return `    ${shellQuote(path)})\n      names=(${names.join(' ')})\n      options=(${options.join(' ')})${listing === undefined ? '' : `\n      listing=${shellQuote(listing)}`} ;;`
  })
  return `#compdef skep
_skep() {
  local at=skep listing='' i
  local -a names options
  for ((i = 2; i < CURRENT; i++)); do
    case "$at \${words[i]}" in
      ${subcommandPatterns(entries)}) at="$at \${words[i]}" ;;
    esac
  done
  case "$at" in
${cases.join('\n')}
  esac
  if [[ \${words[CURRENT]} == -* ]]; then
    _describe -o 'option' options
  elif (( \${#names} )); then
    _describe 'command' names
  elif [[ -n $listing ]]; then
    compadd -- \${(f)"$(skep \${=listing} 2>/dev/null)"}
  else
    _files
  fi
}
if [[ \${funcstack[1]} == _skep ]]; then
  _skep "$@"
else
  # A zsh without a configuration, as on a new Mac, has not loaded its completion system.
  type compdef >/dev/null 2>&1 || { autoload -Uz compinit && compinit; }
  compdef _skep skep
fi
`
}

/** Save it as `skep.fish` in `~/.config/fish/completions`. */
export function fishScript(entries: readonly Entry[]): string {
  const text = (words: string): string => `'${words.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`
  const lines = entries.flatMap(({ path, commands, flags, listing }) => {
    const here = `complete -c skep -n ${text(`__skep_at "${path}"`)}`
    return [
      ...(listing === undefined
        ? []
        : [`${here} -f -a ${text(`(skep ${listing.replace(/\S*\{\S*/, '"$&"')} 2>/dev/null)`)}`]),
      ...commands.map(({ name, summary }) => `${here} -f -a ${text(name)} -d ${text(summary)}`),
      ...flags.map(
        ({ name, short, help, takesValue }) =>
          `${here}${short ? ` -s ${short}` : ''} -l ${name}${takesValue ? ' -r' : ''} -d ${text(help)}`,
      ),
    ]
  })
  return `# fish completion for skep
set -g __skep_paths ${entries
    .slice(1)
    .map(({ path }) => text(path))
    .join(' ')}
function __skep_at
  set -l at skep
  for word in (commandline -opc)[2..-1]
    if contains -- "$at $word" $__skep_paths
      set at "$at $word"
    end
  end
  test "$at" = "$argv[1]"
end
${lines.join('\n')}
`
}
