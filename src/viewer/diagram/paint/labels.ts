import type { Colours } from '../colours.ts'

interface Box {
  readonly left: number
  readonly top: number
  readonly right: number
  readonly bottom: number
}

/** Places text labels without overlap. A label that does not fit is omitted. */
export function createLabels(context: CanvasRenderingContext2D, colours: Colours) {
  const occupied: Box[] = []

  /** Keeps labels out of a rectangle. */
  function reserve(left: number, top: number, width: number, height: number): void {
    occupied.push({ left, top, right: left + width, bottom: top + height })
  }

  /**
   * Writes text centred on `y`, at the leftmost free position between `from` and `to`. Returns
   * whether it fit.
   */
  function write(
    text: string,
    from: number,
    to: number,
    y: number,
    colour = colours.muted,
  ): boolean {
    const height = colours.fontSize + 2
    context.font = `${colours.fontSize}px system-ui, sans-serif`
    const width = context.measureText(text).width
    const top = y - height / 2
    for (let left = from; left + width <= to; ) {
      const other = findOverlap({ left, top, right: left + width, bottom: top + height })
      if (other === undefined) {
        reserve(left - 3, top, width + 6, height)
        paint(text, left, y, colour)
        return true
      }
      left = other.right + 2
    }
    return false
  }

  /** Writes text along a line, near its midpoint. Returns whether it fit. */
  function writeAlong(
    text: string,
    { x0, y0, x1, y1 }: Record<'x0' | 'y0' | 'x1' | 'y1', number>,
    colour: string,
  ): boolean {
    context.font = `${colours.fontSize - 1}px system-ui, sans-serif`
    const width = context.measureText(text).width
    const length = Math.hypot(x1 - x0, y1 - y0)
    if (length < width + 36) return false
    const dx = (x1 - x0) / length
    const dy = (y1 - y0) / length
    const half = colours.fontSize * 0.62
    for (const fraction of [0.5, 0.32, 0.68]) {
      const x = x0 + (x1 - x0) * fraction
      const y = y0 + (y1 - y0) * fraction
      const start = length * fraction - width / 2
      if (start < 14 || start + width > length - 14) continue
      const boxes: Box[] = []
      for (let offset = -width / 2; offset <= width / 2; offset += half) {
        const centreX = x + dx * offset
        const centreY = y + dy * offset
        boxes.push({
          left: centreX - half,
          right: centreX + half,
          top: centreY - half,
          bottom: centreY + half,
        })
      }
      if (boxes.some(findOverlap)) continue
      occupied.push(...boxes)
      context.save()
      context.translate(x, y)
      // Keep the text upright.
      const angle = Math.atan2(dy, dx)
      context.rotate(Math.abs(angle) > Math.PI / 2 + 0.01 ? angle + Math.PI : angle)
      context.textAlign = 'center'
      paint(text, 0, 0, colour)
      context.restore()
      return true
    }
    return false
  }

  function findOverlap(box: Box): Box | undefined {
    return occupied.find(
      (other) =>
        other.left < box.right &&
        other.right > box.left &&
        other.top < box.bottom &&
        other.bottom > box.top,
    )
  }

  /** Outlines the text in the background colour, so that lines do not cross the letters. */
  function paint(text: string, x: number, y: number, colour: string): void {
    context.lineJoin = 'round'
    context.lineWidth = 4
    context.strokeStyle = colours.surface
    context.strokeText(text, x, y)
    context.fillStyle = colour
    context.fillText(text, x, y)
  }

  return { reserve, write, writeAlong }
}

export type Labels = ReturnType<typeof createLabels>
