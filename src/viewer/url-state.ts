import { type Fields, isObject } from '../simulator/data/kind.ts'
import { deserialize, serialize } from '../simulator/data/serialize.ts'
import type { AxisKind } from './model/axis.ts'
import type { Change } from './model/what-if/changes.ts'

/** The part of the viewer's state that is stored in the URL fragment. */
export interface UrlState {
  /** The index of the selected event. */
  readonly event: number | null
  readonly panel: string | null
  readonly axis: AxisKind
  /** The diagram's visible range, in axis units. */
  readonly view: readonly [from: number, to: number] | null
  /** Whether the selected event's causal past and future are highlighted. */
  readonly cone: boolean
  /** The what-if changes with which the run is repeated as a branch. */
  readonly changes: readonly Change[]
  /** The search query. */
  readonly find: string
  /** Nodes whose lanes are pinned to the top. */
  readonly lanes: readonly string[]
  /** Nodes whose lanes are hidden. */
  readonly hidden: readonly string[]
  /** Whether the large font for projectors is on. */
  readonly isLarge: boolean
  /** The displayed run. */
  readonly run: 'original' | 'branch'
}

/** Formats as `#event=812&axis=order&change={…}`, with one parameter per change. */
export function formatUrlState({
  event,
  panel,
  axis,
  view,
  cone,
  lanes,
  hidden,
  isLarge,
  changes,
  run,
  find,
}: UrlState): string {
  const parameters = new URLSearchParams()
  if (event !== null) parameters.set('event', String(event + 1))
  if (run === 'branch') parameters.set('run', run)
  if (panel !== null && panel !== 'cluster') parameters.set('panel', panel)
  if (axis !== 'time') parameters.set('axis', axis)
  if (view) parameters.set('view', view.map(Math.round).join('..'))
  if (find) parameters.set('find', find)
  if (cone) parameters.set('cone', 'on')
  for (const id of lanes) parameters.append('lane', id)
  for (const id of hidden) parameters.append('hide', id)
  if (isLarge) parameters.set('size', 'large')
  for (const change of changes) parameters.append('change', serialize(change))
  return `#${parameters}`
}

/** Whether two fragments select the same run, event and panel, ignoring zoom and layout. */
export function isSameLocation(first: string, second: string): boolean {
  const toLocationKey = (hash: string) => {
    const { event, panel, run, changes } = parseUrlState(hash)
    return serialize([event, panel, run, changes])
  }
  return toLocationKey(first) === toLocationKey(second)
}

/** Parses a URL fragment, ignoring invalid parameters. */
export function parseUrlState(hash: string): UrlState {
  const parameters = new URLSearchParams(hash.replace(/^#/, ''))
  const event = Number(parameters.get('event'))
  const [from = Number.NaN, to = Number.NaN] = (parameters.get('view') ?? '')
    .split('..')
    .map(Number)
  const axis = parameters.get('axis')
  return {
    event: Number.isSafeInteger(event) && event > 0 ? event - 1 : null,
    panel: parameters.get('panel'),
    find: parameters.get('find') ?? '',
    axis: axis === 'order' || axis === 'focus' ? axis : 'time',
    view: to > from ? [from, to] : null,
    cone: parameters.get('cone') === 'on',
    run: parameters.get('run') === 'branch' ? 'branch' : 'original',
    lanes: parameters.getAll('lane'),
    hidden: parameters.getAll('hide'),
    isLarge: parameters.get('size') === 'large',
    changes: parameters.getAll('change').flatMap(parseChange),
  }
}

function parseChange(text: string): Change[] {
  try {
    const change = deserialize(text)
    return isChange(change) ? [change] : []
  } catch {
    return []
  }
}

function isChange(value: unknown): value is Change {
  if (!isObject(value)) return false
  const change = value as Fields
  return (
    change.type === 'shrunk' ||
    (change.type === 'inject' && isObject(change.timed)) ||
    (change.type === 'without' && Number.isSafeInteger(change.fault)) ||
    // `pin` fixes one message's delays; `chances` reseeds the run from a given time.
    (change.type === 'pin' && isObject(change.pin)) ||
    (change.type === 'chances' &&
      Number.isSafeInteger(change.at) &&
      typeof change.seed === 'string') ||
    (change.type === 'seed' && typeof change.seed === 'string' && change.seed !== '')
  )
}
