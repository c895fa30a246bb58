import { batch, effect } from '@preact/signals'
import { nextMoment } from './model/moments.ts'
import type { Studio } from './studio.ts'

export const speeds = [0.5, 1, 2, 4, 16] as const

/** How long a moment is shown at speed 1, and how much of that it takes to get there; ms of real time. */
const [beat, glide] = [1_000, 450]

/** Goes from event to event at a pace that a viewer can follow, however long nothing happens in between. */
export function playAlong(studio: Studio): () => void {
  let frame = 0
  // Who wants little motion sees the run go from event to event, and nothing glide.
  const isCalm = matchMedia('(prefers-reduced-motion: reduce)')
  const stop = effect(() => {
    cancelAnimationFrame(frame)
    if (!studio.isPlaying.value) return
    const { timeline } = studio.run.peek()
    if (studio.cursor.peek() >= timeline.length - 1) studio.cursor.value = 0
    let next = nextMoment(timeline, studio.cursor.peek(), studio.display.folded.peek())
    let begun = performance.now()
    const tick = (now: number) => {
      const spent = (now - begun) * studio.speed.peek()
      const cursor = studio.cursor.peek()
      const [from, to] = [timeline.times[cursor]!, timeline.times[next]!]
      const share = isCalm.matches ? 0 : Math.min(1, Math.max(0, spent / glide))
      batch(() => {
        if (spent >= glide && cursor !== next) studio.cursor.value = next
        studio.playhead.value =
          cursor === next ? to : Math.round(from + (to - from) * share * share * (3 - 2 * share))
        follow(studio)
        if (spent < beat) return
        begun = now
        next = nextMoment(timeline, next, studio.display.folded.peek())
        if (next === studio.cursor.peek()) studio.isPlaying.value = false
      })
      if (studio.isPlaying.peek()) frame = requestAnimationFrame(tick)
    }
    frame = requestAnimationFrame(tick)
  })
  return () => {
    cancelAnimationFrame(frame)
    stop()
  }
}

/** Keeps the playhead in view, with more room before it than behind. */
function follow(studio: Studio): void {
  const { from, to } = studio.viewport.view.peek()
  const width = to - from
  const position = studio.viewport.axis.peek().ofTime(studio.playhead.peek())
  if (position > to - width / 6 || position < from)
    studio.viewport.setView(position - (width * 5) / 6, position + width / 6)
}
