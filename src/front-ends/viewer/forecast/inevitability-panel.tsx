import type { JSX } from 'preact'
import { Button } from '../controls/button.tsx'
import {
  describeTurningPoint,
  type FailureSample,
  findDecisiveTransition,
  findTurningPoint,
  futuresPerSample,
  getTransitionEntry,
} from '../model/what-if/failure-probability.ts'
import { useViewer } from '../viewer-context.ts'
import { FailureRateCurve } from './failure-rate-curve.tsx'

/**
 * Estimates, on request and in the background, when the failure became inevitable. At several
 * points it continues the run with other seeds ("futures") and counts the failures.
 */
export function InevitabilityPanel(): JSX.Element | null {
  const viewer = useViewer()
  const run = viewer.run.value
  // The runnable scenario, if the page embeds its code.
  const { live } = viewer.embedded
  const { forecaster } = viewer
  const forecast = forecaster.forecast.value
  if (live === null || run.recording.violations.length === 0) return null
  if (forecast === null || forecast.run !== run)
    return (
      <p class="inevitable asks">
        <Button onClick={() => forecaster.start(run, live)}>When did it become inevitable?</Button>
      </p>
    )
  const { samples, state, error } = forecast
  if (state === 'running')
    return (
      <p class="inevitable">
        <FailureRateCurve isByEvent /> {samples.length * futuresPerSample} futures tried{' '}
        <Button onClick={() => forecaster.stop()}>Stop</Button>
      </p>
    )
  if (state === 'stopped')
    return (
      <p class="inevitable">
        {error ?? `Stopped after ${samples.length * futuresPerSample} futures.`}{' '}
        <Button onClick={() => forecaster.start(run, live)}>Try again</Button>
      </p>
    )
  // The last sample at which the failure was still avoidable.
  const turningPoint = findTurningPoint(samples)
  const { before } = turningPoint
  return (
    <p class="inevitable" role="status">
      <FailureRateCurve isByEvent />
      <Button
        class="curve-text"
        title="Go to this point of the run"
        onClick={() =>
          viewer.select(getTransitionEntry(findDecisiveTransition(run, samples) ?? turningPoint))
        }
      >
        {describeTurningPoint(run, samples)}
      </Button>
      {before?.passingSeed && <PassingFutureButton {...before} passingSeed={before.passingSeed} />}
    </p>
  )
}

/** Shows a future in which the property holds: a `chances` change reseeds the run from `at`. */
function PassingFutureButton({ at, passingSeed }: FailureSample & { passingSeed: string }) {
  const viewer = useViewer()
  return (
    <Button onClick={() => viewer.addChange({ type: 'chances', at, seed: passingSeed })}>
      Show a passing run
    </Button>
  )
}
