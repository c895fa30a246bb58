import type { Viewer } from '../viewer.ts'

const durationMs = 350

let frameRequestId = 0

/** Animates the visible range to a new one, or jumps if the user prefers reduced motion. */
export function animateViewTo(viewer: Viewer, from: number, to: number): void {
  cancelAnimationFrame(frameRequestId)
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    viewer.viewport.setView(from, to)
    return
  }
  const start = viewer.viewport.view.peek()
  const startedAt = performance.now()
  const step = (now: number) => {
    const progress = Math.min(1, Math.max(0, (now - startedAt) / durationMs))
    const eased = progress * progress * (3 - 2 * progress)
    // The width changes geometrically, and the centre moves in proportion to it.
    const [startWidth, endWidth] = [start.to - start.from, to - from]
    const width = startWidth * (endWidth / startWidth) ** eased
    const movedFraction =
      startWidth === endWidth ? eased : (startWidth - width) / (startWidth - endWidth)
    const centre =
      (start.from + start.to) / 2 + ((from + to) / 2 - (start.from + start.to) / 2) * movedFraction
    viewer.viewport.setView(centre - width / 2, centre + width / 2)
    if (progress < 1) frameRequestId = requestAnimationFrame(step)
  }
  frameRequestId = requestAnimationFrame(step)
}
