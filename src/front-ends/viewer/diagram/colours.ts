import { type ReadonlySignal, useSignal } from '@preact/signals'
import type { RefObject } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { hueCount } from '../model/hues.ts'

/** The current theme's colours and font size, for drawing on the canvas. */
export interface Colours {
  /** The foreground colour. */
  readonly ink: string
  readonly muted: string
  readonly line: string
  readonly lane: string
  readonly surface: string
  readonly accent: string
  readonly bad: string
  /** Like `band`, in the colour of errors. */
  readonly badBand: string
  /** The colour of a step in which the code differs from its base. */
  readonly marked: string
  /** The fill of the intervals during which a fault lasts. */
  readonly band: string
  /** The palette for terms and message types. The first is neutral. */
  readonly hues: string[]
  /** Scale factor; above 1 in projector mode. */
  readonly zoom: number
}

/** Reads the CSS variables, so that colours are defined only in the style sheet. */
export function readColours(element: Element): Colours {
  const style = getComputedStyle(element)
  const read = (name: string) => style.getPropertyValue(`--${name}`).trim()
  return {
    ink: read('ink'),
    muted: read('muted'),
    line: read('line'),
    lane: read('lane'),
    surface: read('surface'),
    accent: read('accent'),
    bad: read('bad'),
    badBand: read('bad-band'),
    marked: read('hue-orange'),
    band: read('band'),
    hues: Array.from({ length: hueCount + 1 }, (_, hue) => read(`hue-${hue}`)),
    zoom: Number.parseFloat(style.fontSize) / 14,
  }
}

/** The colours of an element, which follow the theme and the font size; `null` until it is shown. */
export function useColours(element: RefObject<Element | null>): ReadonlySignal<Colours | null> {
  const colours = useSignal<Colours | null>(null)
  useLayoutEffect(() => {
    const read = () => {
      colours.value = readColours(element.current!)
    }
    read()
    const stop = watchTheme(['data-scheme', 'data-size'], read)
    // The font size depends on the window.
    addEventListener('resize', read)
    return () => {
      stop()
      removeEventListener('resize', read)
    }
  }, [])
  return colours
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
