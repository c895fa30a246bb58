import { selection } from 'd3-selection'

// A stub for d3-transition and d3-interpolate, which d3-zoom imports to animate zooming. The viewer
// does not use those animations, and the two would make up a tenth of each page's size.

export const interpolateZoom = null

export function interrupt(): void {}

selection.prototype.interrupt = function (this: unknown) {
  return this
}
