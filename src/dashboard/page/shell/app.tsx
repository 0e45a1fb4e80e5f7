import './shell.css'
import { useSignalEffect } from '@preact/signals'
import type { VNode } from 'preact'
import { useEffect, useErrorBoundary, useRef } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { Empty, ErrorNote, Loading, PageHeader } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { isAdmin } from '../live/rights.js'
import { host } from '../live/state.js'
import { pages } from '../pages.js'
import { paths } from '../paths.js'
import { currentUrl, matchPath } from '../router.js'
import { isReadOnly } from '../settings.js'
import { Operations } from '../stacks/operations.js'
import { Search } from './search.js'
import { isLive, LiveMark, StaleBanner } from './staleness.js'
import { isDark, toggleTheme } from './theme.js'

export function App(): VNode {
  const { pathname } = currentUrl.value
  const main = useRef<HTMLElement>(null)
  const shownPath = useRef(pathname)
  useEffect(() => {
    if (shownPath.current === pathname) return
    shownPath.current = pathname
    // As after loading a page, the keyboard and screen readers go on at its top.
    if (!main.current?.contains(document.activeElement)) main.current?.focus({ preventScroll: true })
    scrollTo(0, 0)
  }, [pathname])
  // On the root, so that it also holds for dialogs.
  useSignalEffect(() => void document.documentElement.toggleAttribute('data-stale', !isLive.value))
  return (
    <>
      <header class="top">
        <div class="top-bar">
          <a class="brand" href={paths.overview}>
            <img src="/assets/icon.svg" alt="" width="22" height="22" />
            skep
          </a>
          <Navigation />
          <div class="top-tools">
            {isReadOnly && <Badge tone="idle" label="read-only" />}
            <UserMark />
            <LiveMark />
            <Search />
            <button
              type="button"
              class="quiet"
              aria-label={`Use the ${isDark.value ? 'light' : 'dark'} theme`}
              onClick={toggleTheme}
            >
              <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
                <circle cx="8" cy="8" r="6.5" fill="none" stroke="currentColor" stroke-width="1.5" />
                <path d="M8 2a6 6 0 0 1 0 12z" fill="currentColor" />
              </svg>
            </button>
          </div>
        </div>
        <StaleBanner />
      </header>
      {host.value?.isManager && <Operations />}
      <main ref={main} tabIndex={-1}>
        {host.value ? <CurrentPage key={pathname} /> : <Loading what="the state" />}
      </main>
    </>
  )
}

function UserMark(): VNode | null {
  const user = host.value?.user
  if (!user) return null
  const { name, role, stacks } = user
  return (
    <span class="user-mark" title={`${name}, ${role} of ${stacks.join(', ') || 'all stacks'}`}>
      {name} <span class="muted">{role}</span>
    </span>
  )
}

function Navigation(): VNode {
  const [, section] = currentUrl.value.pathname.split('/')
  const listed = pages.filter(({ navigation, needsSwarm }) => navigation && (!needsSwarm || host.value?.isManager))
  return (
    <nav aria-label="Pages">
      {listed.map(({ path, navigation }) => (
        <a key={path} href={path} aria-current={path === `/${section}` ? 'page' : undefined}>
          {navigation}
        </a>
      ))}
    </nav>
  )
}

function CurrentPage(): VNode {
  const [failure] = useErrorBoundary(reportError) as [unknown, unknown]
  const { pathname, searchParams } = currentUrl.value
  if (failure) return <ErrorNote error={`This page cannot be shown: ${messageOf(failure)}`} />
  for (const { path, component: Component, needsSwarm, needsAdmin } of pages) {
    const match = matchPath(path, pathname)
    if (!match) continue
    if (needsAdmin && !isAdmin.value)
      return (
        <>
          <PageHeader title="Not allowed" />
          <Empty title="This page needs the role admin" />
        </>
      )
    if (!needsSwarm || host.value?.isManager) return <Component reference={match.ref} query={searchParams} />
    return (
      <>
        <PageHeader title="No swarm" />
        <Empty title="This page needs a manager of a swarm" command="skep -H ssh://MANAGER dashboard" />
      </>
    )
  }
  return (
    <>
      <PageHeader title="Not found" />
      <Empty title="This page does not exist">
        Go to the <a href={paths.overview}>overview</a>, or press / to search.
      </Empty>
    </>
  )
}
