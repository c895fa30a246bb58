import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useErrorBoundary, useState } from 'preact/hooks'
import { Button } from '../../../viewer/controls/button.tsx'
import type { RecordedFigure } from '../../chapters/figure-views.ts'
import type { PlayableFigure } from '../../chapters/playable-figure.ts'
import type { FigureLink } from '../../exercises/site-parts.ts'
import { loadChunk } from '../chunk-loader.ts'
import {
  GrowingDiagram,
  Narration,
  PropertyList,
  StateTable,
  StepButtons,
  type TextRenderer,
} from './figure-parts.tsx'
import { HistoryBars } from './history-bars.tsx'
import { LiveFigure } from './live-figure.tsx'

type LoadedFigure = PlayableFigure | RecordedFigure

interface FigureBlockProps {
  readonly link: FigureLink
  readonly caption: ComponentChildren
  readonly renderText: TextRenderer
}

/** A figure with its caption. An error in its code leaves the rest of the page as it is. */
export function FigureBlock({ link, caption, renderText }: FigureBlockProps): JSX.Element {
  const [figure, setFigure] = useState<LoadedFigure | null>(null)
  const [loadError, setLoadError] = useState<Error | null>(null)
  const [renderError] = useErrorBoundary()
  useEffect(() => {
    loadFigure(link).then(setFigure, setLoadError)
  }, [link])
  const renderBody = () => {
    const error = loadError ?? renderError
    if (error) return <p role="alert">This figure cannot be shown: {error.message}</p>
    if (figure === null) return <p class="figure-loading">Loading the figure …</p>
    if ('frames' in figure) return <Recording frames={figure.frames} renderText={renderText} />
    return <LiveFigure figure={figure} renderText={renderText} />
  }
  return (
    <figure class="figure">
      <figcaption>{caption}</figcaption>
      {renderBody()}
    </figure>
  )
}

function Recording({ frames, renderText }: RecordedFigure & { renderText: TextRenderer }) {
  const [step, setStep] = useState(1)
  const { text, table, history, diagram, properties } = frames[step - 1]!
  return (
    <>
      <div class="figure-views recorded">
        <GrowingDiagram diagram={diagram} />
        {(table.rows.length > 0 || history) && (
          <div class="figure-state">
            <StateTable {...table} />
            {history && <HistoryBars {...history} />}
          </div>
        )}
      </div>
      <Narration texts={frames.map((frame) => renderText(frame.text))} current={renderText(text)} />
      <div class="figure-controls">
        <Button class="primary" onClick={() => setStep((step % frames.length) + 1)}>
          {step === frames.length ? 'Reset' : 'Next'}
        </Button>
        <StepButtons count={frames.length} current={step} select={setStep} />
        <small>
          Only a recording, because its code solves an exercise. Work out any change on paper.
        </small>
      </div>
      <PropertyList properties={properties} />
    </>
  )
}

async function loadFigure({ chunk, name }: FigureLink): Promise<LoadedFigure> {
  const [engine, evaluate] = await Promise.all([
    loadChunk<string>('engine'),
    loadChunk<() => Record<string, LoadedFigure>>(chunk),
  ])
  if (!('lightconeModules' in globalThis)) startEngine(engine)
  return evaluate()[name]!
}

/** Only the course's own code uses this engine. Students' answers run in workers and frames. */
function startEngine(text: string): void {
  const { nonce } = document.querySelector<HTMLScriptElement>('script[nonce]')!
  // The script replaces the console, to collect what an answer prints.
  const { console } = globalThis
  document.head.append(Object.assign(document.createElement('script'), { nonce, text }))
  globalThis.console = console
}
