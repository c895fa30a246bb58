import type { RefObject } from 'preact'
import { useEffect } from 'preact/hooks'
import type { Viewport } from '../viewport.ts'

/** A pointer that moves further than this drags instead of clicking, in pixels. */
const clickDistanceMax = 4

/** Doublings of the zoom per unit of a wheel's movement, by `deltaMode`: pixel, line or page. */
const wheelZoomRates = [0.002, 0.05, 1]

/** Lets the user pan the visible range by dragging, and zoom it with the wheel or by pinching. */
export function useZoom(viewport: Viewport, frame: RefObject<HTMLDivElement | null>): void {
  useEffect(() => {
    const element = frame.current!
    /** The x position of each pressed pointer, by its id. */
    const pointers = new Map<number, number>()
    let isDragging = false

    /** Zooms by `factor` around the screen position `fromX`, and moves that position to `toX`. */
    const transform = (fromX: number, toX: number, factor: number) => {
      const { left, width } = element.getBoundingClientRect()
      viewport.zoomAndPan((fromX - left) / width, (toX - left) / width, factor)
    }
    const onWheel = (event: WheelEvent) => {
      if (event.shiftKey) return
      const before = viewport.view.value
      // Browsers report a pinch on a touchpad as a small wheel movement with Ctrl.
      const rate = wheelZoomRates[event.deltaMode]! * (event.ctrlKey ? 10 : 1)
      transform(event.clientX, event.clientX, 2 ** (-event.deltaY * rate))
      // At the limit of the zoom, the wheel scrolls the lanes.
      const { from, to } = viewport.view.value
      if (Math.abs(to - from - (before.to - before.from)) > 1e-6) event.preventDefault()
    }
    const onPress = ({ button, pointerId, clientX }: PointerEvent) => {
      if (button !== 0) return
      if (pointers.size === 0) isDragging = false
      pointers.set(pointerId, clientX)
    }
    const onMove = ({ pointerId, clientX }: PointerEvent) => {
      const previousX = pointers.get(pointerId)
      if (previousX === undefined) return
      isDragging ||= Math.abs(clientX - previousX) > clickDistanceMax
      if (!isDragging) return
      pointers.set(pointerId, clientX)
      const otherX = [...pointers].find(([id]) => id !== pointerId)?.[1]
      if (otherX === undefined) transform(previousX, clientX, 1)
      else {
        const getSpread = (x: number) => Math.max(clickDistanceMax, Math.abs(x - otherX))
        transform(otherX, otherX, getSpread(clientX) / getSpread(previousX))
      }
    }
    const onRelease = ({ pointerId }: PointerEvent) => pointers.delete(pointerId)
    const onClick = (event: MouseEvent) => {
      if (isDragging) event.stopImmediatePropagation()
    }

    const listening = new AbortController()
    const { signal } = listening
    element.addEventListener('wheel', onWheel, { signal, passive: false })
    element.addEventListener('pointerdown', onPress, { signal })
    element.addEventListener('click', onClick, { signal, capture: true })
    addEventListener('pointermove', onMove, { signal })
    addEventListener('pointerup', onRelease, { signal })
    addEventListener('pointercancel', onRelease, { signal })
    return () => listening.abort()
  }, [])
}
