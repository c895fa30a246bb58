import { effect } from '@preact/signals'
import { equal } from '../data/equal.ts'
import { addressOf, isSamePlace, parseAddress } from './address.ts'
import { type Panel, panels } from './display-options.ts'
import type { Studio } from './studio.ts'

/** How long the page must rest before its address follows, ms of real time. */
const rest = 150
/** How long one must have looked at something for Back to lead there, ms of real time. */
const looked = 1_000

/** The address of what one sees. */
export function addressNow(studio: Studio): string {
  const { from, to } = studio.viewport.view.value
  return addressOf({
    event: studio.cursor.value,
    panel: studio.display.panel.value,
    axis: studio.viewport.axisKind.value,
    view: [from, to],
    cone: studio.display.showsCone.value,
    find: studio.query.value,
    lanes: studio.display.arrangement.value.first,
    hidden: [...studio.display.arrangement.value.hidden],
    isLarge: studio.display.isLarge.value,
    changes: studio.runs.changes.value,
    run: studio.runs.looksAtBranch.value ? 'branch' : 'original',
  })
}

/** Takes the page to what its address says, then lets the address follow the page, so that Back leads to what one saw. */
export function keepAddress(studio: Studio): () => void {
  takeFrom(location.hash)
  let shown = location.hash
  let since = performance.now()
  /** When one began to leave what the address says; `null` while one looks at it. */
  let left: number | null = null
  let timer = 0
  const stop = effect(() => {
    const hash = addressNow(studio)
    clearTimeout(timer)
    if (hash !== shown) left ??= performance.now()
    timer = window.setTimeout(() => follow(hash), rest)
  })
  const onHash = () => {
    shown = location.hash
    since = performance.now()
    left = null
    takeFrom(shown)
  }
  addEventListener('hashchange', onHash)
  return () => {
    stop()
    clearTimeout(timer)
    removeEventListener('hashchange', onHash)
  }

  function follow(hash: string): void {
    const isLeft = left !== null && left - since >= looked && !isSamePlace(shown, hash)
    if (isLeft) history.pushState(null, '', hash)
    else if (hash !== shown) history.replaceState(null, '', hash)
    if (hash !== shown) since = performance.now()
    shown = hash
    left = null
  }

  function takeFrom(hash: string): void {
    if (hash === '') return
    const address = parseAddress(hash)
    const { event, panel, axis = 'time', view, cone = false, changes = [], run, find = '' } = address
    const isSame = equal(changes, studio.runs.changes.value)
    if (!isSame || (run === 'branch') !== studio.runs.looksAtBranch.value)
      studio.become(changes, run === 'branch')
    if (studio.viewport.axisKind.value !== axis) studio.viewport.switchAxis()
    if (view) studio.viewport.setView(...view)
    if (event !== undefined) studio.go(event)
    studio.display.panel.value = isPanel(panel) ? panel : 'cluster'
    studio.display.showsCone.value = cone
    studio.query.value = find
    studio.display.arrangement.value = { first: address.lanes ?? [], hidden: new Set(address.hidden) }
    studio.display.isLarge.value = address.isLarge ?? false
  }
}

function isPanel(name: string | undefined): name is Panel {
  return panels.some((panel) => panel === name)
}
