import { useSignal, useSignalEffect } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import { useStudio } from '../studio-context.ts'
import { type Colours, coloursOf } from './colours.ts'
import { Legend } from './legend.tsx'
import { Track } from './track.tsx'

/** The space–time diagram; with a branch, of both runs, one below the other. */
export function Diagram() {
  const studio = useStudio()
  const section = useRef<HTMLElement>(null)
  const colours = useSignal<Colours | null>(null)
  useEffect(() => {
    const read = () => {
      colours.value = coloursOf(section.current!)
    }
    read()
    const dark = matchMedia('(prefers-color-scheme: dark)')
    dark.addEventListener('change', read)
    // Where there is little room, the picture comes first.
    studio.display.showsLegend.value = matchMedia('(min-width: 700px) and (min-height: 800px)').matches
    const themes = new MutationObserver(read)
    themes.observe(document.documentElement, {
      attributes: true,
      attributeFilter: ['data-scheme', 'data-size'],
    })
    return () => {
      themes.disconnect()
      dark.removeEventListener('change', read)
    }
  }, [])
  useSignalEffect(() => {
    if (studio.display.isLarge.value) studio.display.showsLegend.value = false
  })
  const branch = studio.runs.branch.value
  const branched = branch !== null && 'run' in branch ? branch.run : null
  return (
    <section ref={section} class="diagram" aria-label="Space–time diagram">
      <Track key="original" run={studio.runs.basis.value} colours={colours} />
      {branched && <Track key="branch" run={branched} colours={colours} />}
      <Legend colours={colours} />
    </section>
  )
}
