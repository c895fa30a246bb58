import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { Diagram } from '../../../failures/diagram/diagram.ts'
import { renderDiagramSvg } from '../../../failures/diagram/svg.ts'
import { reveal } from './reveal.ts'

interface SpaceTimeDiagramProps {
  readonly diagram: Diagram
  readonly selectedEvent?: number
}

/** The root font size, in px, at which a diagram has its natural size. */
const naturalFontSize = 14
/** A narrower diagram is not enlarged with the page's text. */
const enlargedWidthMin = 480

/** A diagram that is as wide as its container. The names of its lanes stay in view as it scrolls. */
export function SpaceTimeDiagram({ diagram, selectedEvent }: SpaceTimeDiagramProps): JSX.Element {
  const container = useRef<HTMLElement>(null)
  const [{ width, scale }, setSize] = useState({ width: 0, scale: 1 })
  useLayoutEffect(() => {
    const measure = () => {
      const { clientWidth } = container.current!
      const fontSize = Number.parseFloat(getComputedStyle(document.documentElement).fontSize)
      const scale = Math.max(
        1,
        Math.min(fontSize / naturalFontSize, clientWidth / enlargedWidthMin),
      )
      setSize({ width: Math.floor((clientWidth - 1) / scale), scale })
    }
    measure()
    const observer = new ResizeObserver(measure)
    observer.observe(container.current!)
    return () => observer.disconnect()
  }, [])
  useLayoutEffect(() => {
    const section = container.current!
    section.innerHTML = renderDiagramSvg(diagram, {
      width,
      selectedEvent,
      isThemed: true,
    })
    const svg = section.querySelector('svg')!
    svg.style.cssText = `display: block; height: auto; width: ${scale * svg.viewBox.baseVal.width}px`
    const header = svg.querySelector('.lane-header')!
    const moveHeader = () =>
      header.setAttribute('transform', `translate(0 ${section.scrollTop / scale})`)
    section.onscroll = moveHeader
    section.tabIndex = 0
    const selectedRow = svg.querySelector('.selected-row')
    if (selectedRow) reveal(section, selectedRow, header.getBoundingClientRect().height)
    moveHeader()
  }, [diagram, width, scale, selectedEvent])
  return (
    <section
      ref={container}
      class="space-time"
      aria-label="Space-time diagram"
      style={{ overflow: 'auto', scrollbarGutter: 'stable' }}
    />
  )
}
