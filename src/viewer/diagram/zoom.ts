import type { Signal } from '@preact/signals'
import { select } from 'd3-selection'
import { type D3ZoomEvent, type ZoomBehavior, zoom, zoomIdentity } from 'd3-zoom'
import type { RefObject } from 'preact'
import { useEffect } from 'preact/hooks'
import type { Viewer } from '../viewer.ts'

/** Padding at each end when fully zoomed out, as a fraction of the run. */
const margin = 0.02

/**
 * Binds wheel, pinch and drag to the visible range, and keeps d3-zoom in sync with other changes.
 */
export function useZoom(
  viewer: Viewer,
  frame: RefObject<HTMLDivElement | null>,
  size: Signal<{ readonly width: number }>,
): void {
  useEffect(() => {
    const element = frame.current!
    const selection = select<HTMLElement, unknown>(element)
    let isSyncing = false
    const behaviour: ZoomBehavior<HTMLElement, unknown> = zoom<HTMLElement, unknown>()
      .clickDistance(4)
      .filter(
        (event: Event) =>
          !(event instanceof WheelEvent && event.shiftKey) && !(event as MouseEvent).button,
      )
      .on('zoom', ({ transform }: D3ZoomEvent<HTMLElement, unknown>) => {
        if (isSyncing) return
        const { end } = viewer.viewport.axis.value
        const [width, fullRange] = [size.value.width, end * (1 + 2 * margin)]
        const from = (-transform.x / transform.k / width) * fullRange - end * margin
        viewer.viewport.setView(from, from + fullRange / transform.k)
      })
    selection.call(behaviour).on('dblclick.zoom', null)
    const unsubscribeView = viewer.viewport.view.subscribe(syncZoom)
    const unsubscribeSize = size.subscribe(syncZoom)
    function syncZoom(): void {
      const { from, to } = viewer.viewport.view.peek()
      const { end, kind } = viewer.viewport.axis.peek()
      const width = size.peek().width
      if (width === 0) return
      const fullRange = end * (1 + 2 * margin)
      const k = fullRange / (to - from)
      const x = (-(from + end * margin) / fullRange) * width * k
      isSyncing = true
      behaviour
        .scaleExtent([1, Math.max(2, fullRange / (kind === 'time' ? 20 : 4))])
        .translateExtent([
          [0, 0],
          [width, 1],
        ])
        .extent([
          [0, 0],
          [width, 1],
        ])
      selection.call(behaviour.transform, zoomIdentity.translate(x, 0).scale(k))
      isSyncing = false
    }
    return () => {
      unsubscribeView()
      unsubscribeSize()
      selection.on('.zoom', null)
    }
  }, [])
}
