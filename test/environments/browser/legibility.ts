// Measures whether the text of a page can be read. The labels of a canvas are observed where they
// are painted, so the check does not rely on the viewer's own idea of their boxes.

import type { Page } from 'playwright-core'

interface Box {
  readonly left: number
  readonly top: number
  readonly right: number
  readonly bottom: number
}

/** A text in a diagram. Slanted text has a box for each character. In page coordinates. */
export interface Label {
  readonly text: string
  readonly boxes: readonly Box[]
  /** The element that must contain it. */
  readonly frame: Box
}

/** Runs in the page: keeps the texts of each canvas since it was last cleared. */
function observeCanvases() {
  const { prototype } = CanvasRenderingContext2D
  const { clearRect, fillText } = prototype
  prototype.clearRect = function (...args) {
    this.canvas.texts = []
    clearRect.apply(this, args)
  }
  prototype.fillText = function (text, x, y) {
    const { width, actualBoundingBoxAscent, actualBoundingBoxDescent } = this.measureText(text)
    const start = this.textAlign === 'center' ? x - width / 2 : x
    const matrix = this.getTransform()
    const count = matrix.b === 0 ? 1 : text.length
    const corners = Array.from({ length: count }, (_, part) =>
      [part, part + 1].flatMap((end) =>
        [y - actualBoundingBoxAscent, y + actualBoundingBoxDescent].map((edge) =>
          matrix.transformPoint({ x: start + (end * width) / count, y: edge }),
        ),
      ),
    )
    this.canvas.texts?.push({ text, corners })
    fillText.call(this, text, x, y)
  }
}

/** Call it before the page is loaded. */
export async function observeLabels(page: Page): Promise<void> {
  await page.addInitScript(observeCanvases)
}

/** Returns the labels, step numbers and lane names of the diagrams, once these are painted. */
export async function readLabels(page: Page): Promise<Label[]> {
  await page.waitForFunction(() => document.querySelector('.diagram-frame canvas')?.texts?.length)
  return page.evaluate(async () => {
    // The roles are computed after the first frame, and a new size takes further frames.
    await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 60)))
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame)
    const painted = [...document.querySelectorAll('.diagram-frame canvas')].flatMap((canvas) => {
      const frame = canvas.getBoundingClientRect().toJSON()
      const toBox = (points) => {
        const xs = points.map(({ x }) => frame.left + (x * frame.width) / canvas.width)
        const ys = points.map(({ y }) => frame.top + (y * frame.height) / canvas.height)
        const [left, right] = [Math.min(...xs), Math.max(...xs)]
        return { left, right, top: Math.min(...ys), bottom: Math.max(...ys) }
      }
      return canvas.texts.map(({ text, corners }) => ({ text, boxes: corners.map(toBox), frame }))
    })
    const elements = [...document.querySelectorAll('.step-markers text, .lane-names b')]
    return [
      ...painted,
      ...elements.map((element) => ({
        text: element.textContent,
        boxes: [element.getBoundingClientRect().toJSON()],
        frame: element.closest('svg, ul').getBoundingClientRect().toJSON(),
      })),
    ]
  })
}

/** In pixels, for rounding. */
const tolerance = 1

/** Describes the labels that cover each other or are clipped, and the words that are broken. */
export async function findIllegibleText(page: Page): Promise<string[]> {
  const labels = await readLabels(page)
  const overlaps = (a: Box, b: Box) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > tolerance &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > tolerance
  const covered = labels.flatMap((label, index) =>
    labels
      .slice(index + 1)
      .filter(({ boxes }) => boxes.some((a) => label.boxes.some((b) => overlaps(a, b))))
      .map(({ text }) => `${text} covers ${label.text}`),
  )
  const clipped = labels
    .filter(({ boxes, frame }) => !boxes.every((box) => contains(frame, box)))
    .map(({ text }) => `${text} is clipped`)
  return [...covered, ...clipped, ...(await page.evaluate(findBrokenWords))]
}

export function contains(outer: Box, inner: Box): boolean {
  return (
    inner.left >= outer.left - tolerance &&
    inner.right <= outer.right + tolerance &&
    inner.top >= outer.top - tolerance &&
    inner.bottom <= outer.bottom + tolerance
  )
}

/** Runs in the page: finds words that span two lines, or that an ellipsis may cut. */
function findBrokenWords() {
  const problems = []
  const walker = document.createTreeWalker(document.getElementById('page'), NodeFilter.SHOW_TEXT)
  while (walker.nextNode()) {
    const { currentNode: node } = walker
    const element = node.parentElement
    if (!element.checkVisibility()) continue
    for (const { 0: word, index } of node.data.matchAll(/[A-Za-z]{2,}/g)) {
      const range = new Range()
      range.setStart(node, index)
      range.setEnd(node, index + word.length)
      const lines = new Set([...range.getClientRects()].map(({ top }) => Math.round(top)))
      if (lines.size > 1) problems.push(`${word} is broken`)
    }
    const { textOverflow, webkitLineClamp } = getComputedStyle(element)
    const isCut =
      (textOverflow === 'ellipsis' && element.scrollWidth > element.clientWidth) ||
      (webkitLineClamp !== 'none' && element.scrollHeight > element.clientHeight + 1)
    if (isCut && node.data.trim() !== '') problems.push(`${node.data} is cut`)
  }
  return problems
}
