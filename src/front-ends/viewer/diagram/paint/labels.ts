import type { Colours } from '../colours.ts'
import type { Lanes } from '../lanes.ts'

/** In pixels. */
export interface Box {
  readonly left: number
  readonly top: number
  readonly right: number
  readonly bottom: number
}

export interface LabelStyle {
  /** @defaultValue the theme's muted colour */
  readonly colour?: string
  readonly isBold?: boolean
  /** In pixels. */
  readonly size?: number
  /** Whether it hides the lines behind it. @defaultValue true */
  readonly hasBackground?: boolean
}

interface Label extends LabelStyle {
  readonly text: string
  /** Its centre, and its rotation in radians. */
  readonly x: number
  readonly y: number
  readonly angle: number
}

/** What labels need to know of a scene. */
interface Frame {
  readonly width: number
  readonly lanes: Lanes
  readonly colours: Colours
}

/** In diagram pixels, before the projector zoom. */
const fontSize = 11
export const labelHeight = 12
/** The least distance between two labels on a line. */
const gap = 6

/** Returns the distance between a lane and the middle of a label beside it. */
export function getLabelOffset({ laneSpacing }: Lanes): number {
  return Math.min(18, Math.max(12, laneSpacing / 2))
}

export function getFont({ isBold = false, size = fontSize }: LabelStyle = {}): string {
  return `${isBold ? 'bold ' : ''}${size}px system-ui, sans-serif`
}

let measuringContext: CanvasRenderingContext2D | undefined

/** The mean width of a character, in pixels. */
const characterWidth = 6

/** Returns the width of a text in pixels. Outside a browser, it is an estimate. */
export function measureText(text: string, style?: LabelStyle): number {
  if (typeof document === 'undefined') return text.length * characterWidth
  measuringContext ??= document.createElement('canvas').getContext('2d')!
  measuringContext.font = getFont(style)
  return measuringContext.measureText(text).width
}

/** Shortens a text to about `lengthMax` characters, but keeps its first word whole. */
export function cutAtWord(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text
  const end = Math.max(text.lastIndexOf(' ', lengthMax - 1), text.indexOf(' '))
  return end < 0 ? text : `${text.slice(0, end)} …`
}

export function overlaps(a: Box, b: Box): boolean {
  return a.left < b.right && a.right > b.left && a.top < b.bottom && a.bottom > b.top
}

/**
 * Places text labels inside the diagram and without overlap. A label that does not fit is omitted,
 * so the important ones are written first. All are painted last, above the shapes.
 */
export class Labels {
  private readonly context: CanvasRenderingContext2D
  private readonly scene: Frame
  private readonly occupied: Box[] = []
  private readonly placed: Label[] = []

  constructor(context: CanvasRenderingContext2D, scene: Frame) {
    this.context = context
    this.scene = scene
  }

  /** Keeps labels out of a rectangle. */
  reserve(left: number, top: number, width: number, height: number): void {
    this.occupied.push({ left, top, right: left + width, bottom: top + height })
  }

  /** Reserves a box if it is free. Returns whether it was. */
  claim(box: Box): boolean {
    if (!this.isFree(box)) return false
    this.occupied.push(box)
    return true
  }

  /** Writes text that starts at `left`, centred on `y`. Returns whether it fit. */
  writeAt(text: string, left: number, y: number, style: LabelStyle = {}): boolean {
    const width = measureText(text, style)
    if (!this.isFree(getTextBox(left, y, width))) return false
    this.reserve(left - gap, y - labelHeight / 2, width + 2 * gap, labelHeight)
    this.placed.push({ ...style, text, x: left + width / 2, y, angle: 0 })
    return true
  }

  /** Writes text at the leftmost free position between `from` and `to`. Returns whether it fit. */
  write(text: string, from: number, to: number, y: number, style: LabelStyle = {}): boolean {
    const width = measureText(text, style)
    for (let left = Math.max(2, from); left + width <= to;) {
      const box = getTextBox(left, y, width)
      const other = this.occupied.find((each) => overlaps(each, box))
      if (other === undefined) return this.writeAt(text, left, y, style)
      left = other.right
    }
    return false
  }

  /** Writes text along a line, near its midpoint. Returns whether it fit. */
  writeAlong(
    text: string,
    { x0, y0, x1, y1 }: Record<'x0' | 'y0' | 'x1' | 'y1', number>,
    colour: string,
  ): boolean {
    const style = { colour, size: fontSize - 1 }
    const width = measureText(text, style)
    const length = Math.hypot(x1 - x0, y1 - y0)
    if (length < width + 36) return false
    const dx = (x1 - x0) / length
    const dy = (y1 - y0) / length
    const half = fontSize * 0.62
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
      if (!boxes.every((box) => this.isFree(box))) continue
      this.occupied.push(...boxes)
      // Keep the text upright.
      const angle = Math.atan2(dy, dx)
      const isUpsideDown = Math.abs(angle) > Math.PI / 2 + 0.01
      this.placed.push({ ...style, text, x, y, angle: isUpsideDown ? angle + Math.PI : angle })
      return true
    }
    return false
  }

  /** Paints all labels that were written. */
  paint(): void {
    const { context } = this
    const { surface, muted } = this.scene.colours
    for (const label of this.placed) {
      const { text, x, y, angle, colour = muted, hasBackground = true } = label
      context.save()
      context.translate(x, y)
      context.rotate(angle)
      context.font = getFont(label)
      context.textAlign = 'center'
      if (hasBackground) {
        const width = measureText(text, label) + 4
        context.fillStyle = surface
        context.globalAlpha = 0.85
        context.beginPath()
        context.roundRect(-width / 2, -labelHeight / 2, width, labelHeight, 3)
        context.fill()
        context.globalAlpha = 1
      }
      context.fillStyle = colour
      context.fillText(text, 0, 0)
      context.restore()
    }
  }

  private isFree(box: Box): boolean {
    const { width, lanes } = this.scene
    const isInside =
      box.left >= 0 && box.right <= width && box.top >= 0 && box.bottom <= lanes.height
    return isInside && !this.occupied.some((other) => overlaps(other, box))
  }
}

export function getTextBox(left: number, y: number, width: number): Box {
  return { left, top: y - labelHeight / 2, right: left + width, bottom: y + labelHeight / 2 }
}
