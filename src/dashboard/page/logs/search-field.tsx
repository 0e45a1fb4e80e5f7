import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { currentUrl, navigate } from '../router.js'

const typingPauseMs = 300

/** A field for the address's `?search=`, which it changes after a pause in typing. */
export function SearchField({ search }: { search: string }): VNode {
  const [typed, setTyped] = useState(search)
  const known = useRef(search)
  // Only a search from elsewhere, such as the back button, replaces the text: the user may have typed on since.
  useLayoutEffect(() => {
    if (search !== known.current) setTyped(search)
    known.current = search
  }, [search])
  useEffect(() => {
    if (typed === search) return undefined
    const timer = setTimeout(() => {
      const url = new URL(currentUrl.value)
      if (typed) url.searchParams.set('search', typed)
      else url.searchParams.delete('search')
      known.current = typed
      navigate(url.href, { replace: true })
    }, typingPauseMs)
    return () => clearTimeout(timer)
  }, [typed, search])
  return (
    <input
      class="logs-search"
      type="search"
      aria-label="Search the lines"
      placeholder="Search the lines"
      spellcheck={false}
      value={typed}
      onInput={(event) => setTyped(event.currentTarget.value)}
    />
  )
}
