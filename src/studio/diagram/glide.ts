import type { Studio } from '../studio.ts'

/** ms of real time */
const takes = 350

let frame = 0

/** Moves the view so that the eye can follow; at once for who wants little motion. */
export function glideTo(studio: Studio, from: number, to: number): void {
  cancelAnimationFrame(frame)
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    studio.viewport.setView(from, to)
    return
  }
  const start = studio.viewport.view.peek()
  const begun = performance.now()
  const step = (now: number) => {
    const share = Math.min(1, Math.max(0, (now - begun) / takes))
    const eased = share * share * (3 - 2 * share)
    // The width shrinks by equal shares, and the place goes along with it.
    const [before, after] = [start.to - start.from, to - from]
    const width = before * (after / before) ** eased
    const moved = before === after ? eased : (before - width) / (before - after)
    const centre = (start.from + start.to) / 2 + ((from + to) / 2 - (start.from + start.to) / 2) * moved
    studio.viewport.setView(centre - width / 2, centre + width / 2)
    if (share < 1) frame = requestAnimationFrame(step)
  }
  frame = requestAnimationFrame(step)
}
