// A page without the scenario's code cannot recompute states, so one more run records them, with the
// logs. States are always read around the steps of the report, and after the other events until a
// budget is spent.

import { annotateRun } from '../../../failures/explain/annotator.ts'
import { handlerKinds } from '../../../failures/explain/causal-trace.ts'
import { removeColors } from '../../../failures/explain/event-text.ts'
import type { Explanation } from '../../../failures/explain/explain.ts'
import {
  type Annotations,
  type LogLine,
  listParticipants,
  omission,
  type RecordedState,
} from '../../../failures/recording/annotations.ts'
import type { Recording } from '../../../failures/recording/recording.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { getOrCreate, partitionPoint, sumBy } from '../../../simulator/data/collections.ts'
import { withDeclaredContents } from '../../../simulator/data/hidden-state.ts'
import type { Fields } from '../../../simulator/data/kind.ts'
import { deserialize, serialize } from '../../../simulator/data/serialize.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { EventDescriber } from '../../../simulator/node/event-describer.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'
import { hideCredentials } from '../../../simulator/trace/credentials.ts'
import { trimState } from './trimmed-state.ts'

/** In characters: one state, the states around all steps, and those after other events. */
const stateLengthMax = 20_000
const stepStatesLengthMax = 2_000_000
const otherStatesLengthMax = 300_000
/** Reading even a small state takes requests to the inspector, so it counts as this long. */
const readingCost = 3_000
const logLengthMax = 2_000
/** The lines to keep of one event, and of all events that are not steps. */
const logsPerEventMax = 20
const otherLogsMax = 500

/** Returns the recording of an explained run with its annotations, unless the run does not repeat. */
export function annotateRecording(
  scenario: Scenario,
  explanation: Explanation,
  recording: Recording,
): Recording {
  const { plan, hash, violation } = explanation
  const { kind, kinds } = recording.journal
  const handled = [...kind.keys()].filter((event) => handlerKinds.has(kinds[kind[event]!]!))
  const required = listRequiredStates(explanation, handled, recording)
  const requiredCount = sumBy([...required.values()], ({ size }) => size)
  const stateLength = Math.min(stateLengthMax, stepStatesLengthMax / requiredCount)
  const indexesByText = new Map<string, number>()
  const stateIndexes = new Map<number, Map<string, number>>()
  const logs = new Map<number, LogLine[]>()
  let otherLength = 0
  const restricted = restrictToProperty(selectVariant(scenario, plan), violation.property)
  const { events } = annotateRun(restricted, plan, {
    hash,
    snapshotsAfter: new Set(),
    skipsDescriptions: true,
    afterEvent(event, instances, describers) {
      const lines = [...describers].flatMap(([node, describer]) =>
        (describer?.takeOutput?.() ?? []).map((text) => ({ event, node, text })),
      )
      if (lines.length > 0) logs.set(event, keepLastLines(lines, logsPerEventMax))
      for (const instance of instances) {
        const isRequired = required.get(event)?.has(instance.id)
        if (!isRequired && otherLength > otherStatesLengthMax) continue
        const text = serialize(readState(instance, describers.get(instance.id), stateLength))
        if (!isRequired) otherLength += Math.max(text.length, readingCost)
        const index = getOrCreate(indexesByText, text, () => indexesByText.size)
        getOrCreate(stateIndexes, event, () => new Map()).set(instance.id, index)
      }
    },
  })
  if (events.length !== kind.length) return recording
  const annotations: Annotations = {
    texts: new Map(explanation.eventTexts),
    handled,
    stateIndexes,
    states: [...indexesByText.keys()].map((text) => deserialize(text) as RecordedState),
  }
  const all = [...(recording.logs ?? []), ...selectLogs([...logs.values()].flat(), required)]
  return { ...recording, annotations, logs: all.sort((a, b) => a.event - b.event) }
}

/** By event: the nodes that a step shows after it, or compares with. */
function listRequiredStates(
  { overview, brief }: Explanation,
  handled: readonly number[],
  { nodes }: Recording,
): Map<number, Set<string>> {
  const required = new Map<number, Set<string>>()
  const add = (node: string, event: number) => {
    const latest = handled[partitionPoint(handled, (other) => other <= event) - 1]
    if (latest !== undefined) getOrCreate(required, latest, () => new Set()).add(node)
  }
  const addChange = (node: string, event: number) => {
    add(node, event - 1)
    add(node, event)
  }
  for (const step of overview.steps) {
    for (const { id } of nodes) add(id, step.event)
    for (const [node, event] of listParticipants(step)) addChange(node, event)
  }
  for (const { node, event } of brief.steps) if (node !== null) addChange(node, event)
  return required
}

function readState(
  { up, paused, state, spec }: NodeInstance,
  describer: EventDescriber | undefined,
  length: number,
): RecordedState {
  // The state of a database's node is only bookkeeping.
  const own = spec.definition.database === undefined ? withDeclaredContents(state) : {}
  const fields = describer?.readFields ? addSavedValues(describer.readFields(), own as Fields) : own
  return { up, paused, state: trimState(hideCredentials(fields), length) }
}

/** The state of an async node holds only the values of `node.save`. */
function addSavedValues(fields: Fields, { saved }: Fields): Fields {
  if (Object.keys(saved ?? {}).length === 0) return fields
  return { ...fields, ['saved' in fields ? 'node.save' : 'saved']: saved }
}

function selectLogs(
  lines: readonly LogLine[],
  stepEvents: ReadonlyMap<number, unknown>,
): LogLine[] {
  const ofSteps = lines.filter(({ event }) => stepEvents.has(event))
  const others = lines.filter(({ event }) => !stepEvents.has(event))
  return [...ofSteps, ...keepLastLines(others, otherLogsMax)]
    .sort((a, b) => a.event - b.event)
    .map((line) => {
      const text = removeColors(line.text)
      const isLong = text.length > logLengthMax
      return { ...line, text: isLong ? text.slice(0, logLengthMax) + omission : text }
    })
}

function keepLastLines(lines: LogLine[], count: number): LogLine[] {
  const excess = lines.length - count
  if (excess <= 1) return lines
  const text = `${omission} ${pluralize(excess, 'earlier line')}`
  return [{ ...lines[excess]!, text }, ...lines.slice(excess)]
}
