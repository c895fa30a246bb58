import { batch, effect } from '@preact/signals'
import { findNextPlaybackStep } from './model/playback-steps.ts'
import type { Viewer } from './viewer.ts'

export const speeds = [0.5, 1, 2, 4, 16] as const

/** At 1× speed: the wall-clock time per event, and the part of it spent animating. */
const [stepMs, transitionMs] = [1_000, 450]

/**
 * Plays events at a constant rate, regardless of the simulated time between them. Returns a
 * function that stops it. The cursor is the index of the selected event, and the playhead the
 * displayed time.
 */
export function startPlayback(viewer: Viewer): () => void {
  let frame = 0
  // With reduced motion, the playhead jumps instead of sliding.
  const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')
  const dispose = effect(() => {
    cancelAnimationFrame(frame)
    if (!viewer.isPlaying.value) return
    const { timeline } = viewer.run.peek()
    if (viewer.cursor.peek() >= timeline.length - 1) viewer.cursor.value = 0
    let next = findNextPlaybackStep(timeline, viewer.cursor.peek(), viewer.display.folded.peek())
    let startedAt = performance.now()
    const tick = (now: number) => {
      const elapsed = (now - startedAt) * viewer.speed.peek()
      const cursor = viewer.cursor.peek()
      const from = timeline.times[cursor]!
      const to = timeline.times[next]!
      const progress = reducedMotion.matches ? 0 : Math.min(1, Math.max(0, elapsed / transitionMs))
      batch(() => {
        if (elapsed >= transitionMs && cursor !== next) viewer.cursor.value = next
        viewer.playhead.value =
          cursor === next
            ? to
            : Math.round(from + (to - from) * progress * progress * (3 - 2 * progress))
        followPlayhead(viewer)
        if (elapsed < stepMs) return
        startedAt = now
        next = findNextPlaybackStep(timeline, next, viewer.display.folded.peek())
        if (next === viewer.cursor.peek()) viewer.isPlaying.value = false
      })
      if (viewer.isPlaying.peek()) frame = requestAnimationFrame(tick)
    }
    frame = requestAnimationFrame(tick)
  })
  return () => {
    cancelAnimationFrame(frame)
    dispose()
  }
}

/** Scrolls to keep the playhead in view. */
function followPlayhead({ viewport, playhead }: Viewer): void {
  const { from, to } = viewport.view.peek()
  const width = to - from
  const position = viewport.axis.peek().timePosition(playhead.peek())
  if (position > to - width / 6 || position < from)
    viewport.setView(position - (width * 5) / 6, position + width / 6)
}
