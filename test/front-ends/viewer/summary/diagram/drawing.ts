// Draws the summary's diagram on a canvas that only records, so that its tests need no browser.

import { explain } from '../../../../../src/failures/explain/explain.ts'
import type { FailureSummary } from '../../../../../src/failures/explain/summary/summary-text.ts'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import type { Colours } from '../../../../../src/front-ends/viewer/diagram/colours.ts'
import { computeLaneMarks } from '../../../../../src/front-ends/viewer/model/lane-marks.ts'
import {
  createShownRun,
  type ShownRun,
} from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import { selectContents } from '../../../../../src/front-ends/viewer/summary/diagram/contents.ts'
import { layOutSummary } from '../../../../../src/front-ends/viewer/summary/diagram/layout.ts'
import { paintSummary } from '../../../../../src/front-ends/viewer/summary/diagram/paint.ts'
import { findStepAt } from '../../../../../src/front-ends/viewer/summary/diagram/selection.ts'
import type { Scenario } from '../../../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../../../src/simulator/simulation/simulate.ts'
import { inferStatus } from '../../../../../src/simulator/trace/node-status.ts'
import { readPage, writePageOfScript } from '../../../../platform/runner/reports/page-data.ts'

/** Returns a canvas, and the texts that are written on it with their centres. */
function createCanvas() {
  const texts: { text: string; x: number; y: number }[] = []
  let origin = { x: 0, y: 0 }
  const methods = {
    translate: (x: number, y: number) => {
      origin = { x, y }
    },
    fillText: (text: string) => texts.push({ text, ...origin }),
  }
  const context = new Proxy(methods, { get: (target, key) => target[key] ?? (() => {}) })
  const canvas = { getContext: () => context } as unknown as HTMLCanvasElement
  return { canvas, texts }
}

function draw(run: ShownRun, summary: FailureSummary) {
  const { canvas, texts } = createCanvas()
  const layout = layOutSummary(selectContents(run, summary), {
    width: 1250,
    height: 280,
    colours: { hues: [''], zoom: 1 } as Colours,
    getColour: () => '',
    marks: computeLaneMarks(run, ({ id }, state) => inferStatus(state, id)),
  })
  const labels = paintSummary(canvas, layout)
  return {
    layout,
    labels,
    summary,
    written: texts,
    steps: summary.steps,
    texts: texts.map(({ text }) => text),
    /** Returns the text of the step that a click on a label selects. */
    click: (label: string) =>
      summary.steps[findStepAt(layout, labels, texts.find(({ text }) => text === label)!, null)]
        ?.text,
  }
}

/** Draws the explanation of a scenario's first failing seed. */
export function drawScenario(scenario: Scenario) {
  let run = simulate(scenario, { seed: 1 })
  for (let seed = 2; run.violations.length === 0; seed++) run = simulate(scenario, { seed })
  const { plan, overview } = explain(scenario, run.plan, run.violations[0].property)
  const live = liveScenario(scenario, null)
  return draw(createShownRun('', live.record(plan), live, overview.citedOperations), overview)
}

/** Draws the page of a failing inline test. */
export function drawTest(options: string, body: string) {
  const { url } = writePageOfScript(`import assert from 'node:assert'
    import { clog, crash, heal, ms, partition, percent, restart, serviceFaults, uniform } from 'lightcone'
    import { simulated } from 'lightcone/inline'
    await simulated({ corpus: false, ${options} }, async (sim) => { ${body} })
      .catch(({ message }) => console.log(message))`)
  const { recording, failure } = readPage(url)
  return draw(createShownRun('', recording, null), failure.overview)
}
