import { effect } from '@preact/signals'
import type { Viewer } from '../viewer.ts'
import type { Playground } from './playground.ts'

/** How long the clock must be paused before the address has its time. */
const debounceMs = 150

/**
 * Keeps the playground in the browser's history: the address is the moment at which the clock last
 * stopped, and the trace viewer has an entry of its own, from which Back returns to the cluster.
 */
export function syncAddress(playground: Playground): void {
  const { viewer, now, isPlaying } = playground
  // A reload has no trace to show.
  history.replaceState(null, '')
  playground.openLink()
  addEventListener('hashchange', () => playground.openLink())
  let latestViewer: Viewer | null = null
  addEventListener('popstate', ({ state }) => {
    viewer.value = state === 'trace' ? latestViewer : null
  })
  effect(() => {
    if (viewer.value === null || viewer.value === latestViewer) return
    latestViewer = viewer.value
    history.pushState('trace', '')
  })
  effect(() => {
    const stoppedAt = isPlaying.value || viewer.value ? null : now.value
    if (stoppedAt === null) return
    const timer = setTimeout(() => playground.writeAddress(), debounceMs)
    return () => clearTimeout(timer)
  })
}
