import type { JSX } from 'preact'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { goToStop } from '../key-bindings.ts'
import type { StopKind } from '../navigation.ts'
import { speeds } from '../playback.ts'
import { useViewer } from '../viewer-context.ts'
import { Button } from './button.tsx'
import { Overview } from './overview.tsx'

const paths = {
  play: 'M4 2.5 L13 8 L4 13.5 Z',
  pause: 'M4 2.5 H7 V13.5 H4 Z M9 2.5 H12 V13.5 H9 Z',
  next: 'M4 3 L11 8 L4 13 Z',
  previous: 'M12 3 L5 8 L12 13 Z',
  nextStop: 'M3 3 L9.5 8 L3 13 Z M11 3 H13 V13 H11 Z',
  previousStop: 'M13 3 L6.5 8 L13 13 Z M5 3 H3 V13 H5 Z',
} as const

/** A button icon in the current text colour. */
function Icon({ name }: { name: keyof typeof paths }) {
  return (
    <svg class="icon" width="14" height="14" viewBox="0 0 16 16" aria-hidden="true">
      <path d={paths[name]} fill="currentColor" />
    </svg>
  )
}

/** The scrubber and the step, play and zoom buttons. */
export function PlaybackControls(): JSX.Element {
  const viewer = useViewer()
  const { viewport } = viewer
  const { timeline } = viewer.run.value
  // The index of the selected event.
  const cursor = viewer.cursor.value
  const event = timeline.event(cursor)
  const stepTo = (stop: StopKind, direction: 1 | -1) => () => goToStop(stop)(viewer, direction)
  const isPlaying = viewer.isPlaying.value
  return (
    <section class="transport" aria-label="Time">
      <div class="scrubber">
        <Overview />
        <input
          type="range"
          aria-label="Event"
          min={0}
          max={timeline.length - 1}
          value={cursor}
          aria-valuetext={`${formatTime(event.at)}, event ${cursor + 1} of ${timeline.length}: ${timeline.describe(cursor)}`}
          onInput={(input) => viewer.select(Number(input.currentTarget.value))}
        />
      </div>
      <div class="buttons">
        <Button
          title="Previous fault (Shift+F)"
          aria-label="Previous fault"
          onClick={stepTo('fault', -1)}
        >
          <Icon name="previousStop" />
          <span> fault</span>
        </Button>
        <Button
          title="Previous event (←)"
          aria-label="Previous event"
          onClick={stepTo('event', -1)}
        >
          <Icon name="previous" />
        </Button>
        <Button
          class="play"
          title="Play (space)"
          aria-label={isPlaying ? 'Pause' : 'Play'}
          onClick={() => {
            viewer.isPlaying.value = !isPlaying
          }}
        >
          <Icon name={isPlaying ? 'pause' : 'play'} />
        </Button>
        <Button title="Next event (→)" aria-label="Next event" onClick={stepTo('event', 1)}>
          <Icon name="next" />
        </Button>
        <Button title="Next fault (F)" aria-label="Next fault" onClick={stepTo('fault', 1)}>
          <span>fault </span>
          <Icon name="nextStop" />
        </Button>
        <label
          class="speed"
          title="At 1×, one event a second, however long nothing happens in between"
        >
          <span>Speed</span>
          <select
            value={viewer.speed.value}
            onChange={(change) => {
              viewer.speed.value = Number(change.currentTarget.value)
            }}
          >
            {speeds.map((speed) => (
              <option key={speed} value={speed}>
                {speed}×
              </option>
            ))}
          </select>
        </label>
        <output class="now">
          <b>{formatTime(viewer.playhead.value)}</b>
          <small>
            event {formatCount(cursor + 1)} of {formatCount(timeline.length)}
          </small>
        </output>
        <span class="zooms">
          <Button title="Zoom out (−)" aria-label="Zoom out" onClick={() => viewport.zoomBy(0.5)}>
            −
          </Button>
          <Button title="Zoom in (+)" aria-label="Zoom in" onClick={() => viewport.zoomBy(2)}>
            +
          </Button>
          <Button title="Show the whole run (0)" onClick={() => viewport.showAll()}>
            All
          </Button>
          <Button
            title="Draw time to scale, or space events evenly (O)"
            aria-pressed={viewport.axisKind.value !== 'time'}
            onClick={() => viewport.switchAxis()}
          >
            {viewport.axisKind.value === 'time' ? 'to scale' : 'event by event'}
          </Button>
        </span>
      </div>
    </section>
  )
}
