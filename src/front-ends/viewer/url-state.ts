import { checkStoredDepth } from '../../simulator/data/input-limits.ts'
import { type Fields, isObject } from '../../simulator/data/kind.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import type { AxisKind } from './model/axis.ts'
import type { Field } from './model/field-changes.ts'
import type { Change } from './model/what-if/changes.ts'

/** Links up to 0.10.0 name a removed fault by its index in the plan. */
export type StoredChange = Change | { readonly type: 'without'; readonly fault: number }

/** The part of the viewer's state that is stored in the URL fragment. Both screens have all of it. */
export interface UrlState {
  /** Whether the summary is shown instead of the trace. */
  readonly isSummary: boolean
  /** The index of the selected event. */
  readonly event: number | null
  /** The index of the summary's step at that event. */
  readonly step: number | null
  readonly panel: string | null
  readonly axis: AxisKind
  /** The diagram's visible range, in axis units. */
  readonly view: readonly [from: number, to: number] | null
  /** Whether the selected event's causal past and future are highlighted. */
  readonly cone: boolean
  readonly hidesOutside: boolean
  /** Whether the baseline is the shrunk run. */
  readonly isShrunk: boolean
  /** The what-if changes with which the baseline is repeated as a branch. */
  readonly changes: readonly StoredChange[]
  /** The search query. */
  readonly find: string
  /** Nodes whose lanes are pinned to the top. */
  readonly lanes: readonly string[]
  /** Nodes whose lanes are hidden. */
  readonly hidden: readonly string[]
  /** Types of messages that are hidden. */
  readonly hiddenTypes: readonly string[]
  /** The index of the event with which states are compared. */
  readonly comparedTo: number | null
  /** The field whose values colour the lanes. */
  readonly field: Field | null
  /** The indexes of the property and its part that the History panel shows. */
  readonly history: readonly [property: number, part: number]
  /** Whether the legend is open; `null` for the default. */
  readonly legend: boolean | null
  readonly speed: number
  readonly scheme: 'light' | 'dark' | null
  /** Whether the large font for projectors is on. */
  readonly isLarge: boolean
  /** The displayed run. */
  readonly run: 'original' | 'branch'
}

/** Formats as `#event=812&axis=order&change={…}`, with one parameter per change. */
export function formatUrlState(state: UrlState): string {
  const { event, step, panel, axis, view, comparedTo, field, history, legend, speed } = state
  const parameters = new URLSearchParams()
  if (event !== null) parameters.set('event', String(event + 1))
  if (step !== null) parameters.set('step', String(step + 1))
  if (state.isShrunk) parameters.set('base', 'shrunk')
  if (state.run === 'branch') parameters.set('run', state.run)
  if (panel !== null && panel !== 'cluster') parameters.set('panel', panel)
  if (axis !== 'time') parameters.set('axis', axis)
  // A view may be as narrow as four units.
  if (view) parameters.set('view', view.map((edge) => Number(edge.toFixed(3))).join('..'))
  if (state.find) parameters.set('find', state.find)
  if (state.cone) parameters.set('cone', 'on')
  if (state.hidesOutside) parameters.set('outside', 'hidden')
  for (const id of state.lanes) parameters.append('lane', id)
  for (const id of state.hidden) parameters.append('hide', id)
  for (const type of state.hiddenTypes) parameters.append('hide-type', type)
  if (comparedTo !== null) parameters.set('compare', String(comparedTo + 1))
  for (const part of field ? [field.node, ...field.path] : [])
    parameters.append('follow', String(part))
  if (history.some((index) => index > 0)) parameters.set('history', history.join('.'))
  if (legend !== null) parameters.set('legend', legend ? 'on' : 'off')
  if (speed !== 1) parameters.set('speed', String(speed))
  if (state.scheme !== null) parameters.set('scheme', state.scheme)
  if (state.isLarge) parameters.set('size', 'large')
  for (const change of state.changes) parameters.append('change', serialize(change))
  return `#${state.isSummary ? 'summary&' : ''}${parameters}`
}

/** Whether two fragments select the same screen, run, event and panel, ignoring zoom and layout. */
export function isSameLocation(first: string, second: string): boolean {
  const toLocationKey = (hash: string) => {
    const { isSummary, event, step, panel, run, isShrunk, changes } = parseUrlState(hash)
    return serialize([isSummary, event, step, panel, run, isShrunk, changes])
  }
  return toLocationKey(first) === toLocationKey(second)
}

/** Parses a URL fragment, ignoring invalid parameters. */
export function parseUrlState(hash: string): UrlState {
  const parameters = new URLSearchParams(hash.replace(/^#/, ''))
  const getIndex = (name: string) => {
    const number = Number(parameters.get(name))
    return Number.isSafeInteger(number) && number > 0 ? number - 1 : null
  }
  const [from = Number.NaN, to = Number.NaN] = (parameters.get('view') ?? '')
    .split('..')
    .map(Number)
  const axis = parameters.get('axis')
  const scheme = parameters.get('scheme')
  const [node = '', ...path] = parameters.getAll('follow')
  const [, property = 0, part = 0] = /^(\d+)\.(\d+)$/.exec(parameters.get('history') ?? '') ?? []
  const changes = parameters.getAll('change').map(parseFields)
  return {
    isSummary: parameters.has('summary'),
    event: getIndex('event'),
    step: getIndex('step'),
    panel: parameters.get('panel'),
    find: parameters.get('find') ?? '',
    axis: axis === 'order' || axis === 'focus' ? axis : 'time',
    view: to > from ? [from, to] : null,
    cone: parameters.get('cone') === 'on',
    hidesOutside: parameters.get('outside') === 'hidden',
    run: parameters.get('run') === 'branch' ? 'branch' : 'original',
    lanes: parameters.getAll('lane'),
    hidden: parameters.getAll('hide'),
    hiddenTypes: parameters.getAll('hide-type'),
    comparedTo: getIndex('compare'),
    field: /^\d+$/.test(node) ? { node: Number(node), path } : null,
    history: [Number(property), Number(part)],
    legend: parameters.has('legend') ? parameters.get('legend') === 'on' : null,
    speed: Number(parameters.get('speed')) || 1,
    scheme: scheme === 'light' || scheme === 'dark' ? scheme : null,
    isLarge: parameters.get('size') === 'large',
    // Links up to 0.10.0 select the shrunk run with a change.
    isShrunk: parameters.get('base') === 'shrunk' || changes.some(({ type }) => type === 'shrunk'),
    changes: changes.filter(isChange),
  }
}

/** Whether a fragment has a change that is damaged or nested too deeply, and so names no run. */
export function hasInvalidChange(hash: string): boolean {
  const changes = new URLSearchParams(hash.replace(/^#/, '')).getAll('change').map(parseFields)
  return changes.some((change) => change.type !== 'shrunk' && !isChange(change))
}

function parseFields(text: string): Fields {
  try {
    checkStoredDepth(text, 'the link')
    const value = deserialize(text)
    // The page writes each change back into the URL, for which the stack must suffice.
    serialize(value)
    return isObject(value) ? (value as Fields) : {}
  } catch {
    return {}
  }
}

function isChange(change: Fields): change is Fields & StoredChange {
  const { type, kind, entry } = change
  return (
    (type === 'inject' && isTimedFault(change.timed)) ||
    (type === 'without' && Number.isSafeInteger(change.fault)) ||
    (type === 'remove' && kind === 'fault' && isTimedFault(entry)) ||
    (type === 'remove' && kind === 'condition' && Number.isSafeInteger(entry)) ||
    // A pin fixes one message's delays; `chances` reseeds the run from a given time.
    (type === 'remove' && kind === 'pin' && isPin(entry)) ||
    (type === 'pin' && isPin(change.pin)) ||
    (type === 'chances' && Number.isSafeInteger(change.at) && typeof change.seed === 'string') ||
    (type === 'seed' && typeof change.seed === 'string' && change.seed !== '')
  )
}

function isTimedFault(value: unknown): boolean {
  return isObject(value) && isObject((value as Fields).fault)
}

function isPin(value: unknown): boolean {
  return isObject(value) && Array.isArray((value as Fields).arrivals)
}
