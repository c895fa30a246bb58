import { hueCount } from '../model/hues.ts'

/** The current theme's colours and font size, for drawing on the canvas. */
export type Colours = ReturnType<typeof readColours>

/** Reads the CSS variables, so that colours are defined only in the style sheet. */
export function readColours(element: Element) {
  const style = getComputedStyle(element)
  const read = (name: string) => style.getPropertyValue(`--${name}`).trim()
  return {
    /** The foreground colour. */
    ink: read('ink'),
    muted: read('muted'),
    line: read('line'),
    surface: read('surface'),
    accent: read('accent'),
    bad: read('bad'),
    /** The fill of the intervals during which a fault lasts. */
    band: read('band'),
    /** The palette for terms and message types. The first is neutral. */
    hues: Array.from({ length: hueCount + 1 }, (_, hue) => read(`hue-${hue}`)),
    /** Label size in diagram pixels, before `zoom`. */
    fontSize: 11,
    /** Scale factor; above 1 in projector mode. */
    zoom: Number.parseFloat(style.fontSize) / 14,
  }
}

/** Calls `listener` when the colour scheme or one of the page's `attributes` changes, until stopped. */
export function watchTheme(attributes: string[], listener: () => void): () => void {
  const darkScheme = matchMedia('(prefers-color-scheme: dark)')
  darkScheme.addEventListener('change', listener)
  const observer = new MutationObserver(listener)
  observer.observe(document.documentElement, { attributeFilter: attributes })
  return () => {
    observer.disconnect()
    darkScheme.removeEventListener('change', listener)
  }
}
