// The line above each page of `lightcone ui`, with the script that keeps the page up to date.

/** The verdict of the latest `run`, or why there is none. */
export interface UiStatus {
  readonly state: keyof typeof labels
  readonly summary: string
  /** The failures and diagnostics, as `run` prints them. */
  readonly details?: string
  /** Whether the details are shown at first. */
  readonly isOpen?: boolean
}

/** What the server tells its pages whenever one of these changes. */
export interface UiUpdate {
  /** The SHA-256 of the current page. */
  readonly page: string
  /** Names the run and its outcome. A position in the viewer is valid while this stays the same. */
  readonly run: string
  readonly status: UiStatus
}

const labels = {
  running: 'Running…',
  rerunning: 'Rerunning… The page shows the previous code.',
  disconnected: 'Disconnected: lightcone ui has stopped, so the page may show earlier code.',
  error: '✗ error',
  passed: '✓ passed',
  failed: '✗ failed',
  undecided: '? undecided',
}

const style = `
body:has(> #page) { display: flex; flex-direction: column; height: 100dvh; }
body > #page { flex: 1; height: auto; }
#watch { padding: 2px 12px; font: 13px/20px system-ui, sans-serif; color: light-dark(#182030, #e8ebf0); background: light-dark(#fff3cd, #4a3d12); }
#watch[data-state=passed] { background: light-dark(#dff3e4, #17382a); }
#watch:is([data-state=failed], [data-state=error]) { background: light-dark(#fdecea, #3a1f1d); }
#watch:is([data-state=rerunning], [data-state=disconnected]) ~ * { opacity: 0.5; }
#watch[data-state=failed] ~ #page:not(:has(.other-future)) .top .verdict.passed { display: none; }
#watch pre { margin: 4px 0; font: 13px/1.5 ui-monospace, monospace; white-space: pre-wrap; overflow-wrap: anywhere; }
#watch:has(~ #page) pre { max-height: 25vh; overflow: auto; }
#watch:has(pre:empty) summary { display: block; pointer-events: none; }
#watch pre:empty { display: none; }`

/** Returns the markup to append to a page. */
export function renderStatusBar(current: UiUpdate, eventsPath: string): string {
  const data = JSON.stringify({ current, labels, eventsPath }).replaceAll('<', '\\u003c')
  return `<style>${style}</style>
<details id="watch"><summary aria-live="polite"></summary><pre tabindex="0"></pre></details>
<script>{
const { current, labels, eventsPath } = ${data}
const bar = document.getElementById('watch')
document.body.prepend(bar)
const show = ({ state, summary, details = '', isOpen = false }) => {
  bar.dataset.state = state
  bar.open = isOpen
  bar.firstChild.textContent = [labels[state], summary].filter(Boolean).join(', ')
  bar.lastChild.textContent = details
}
show(current.status)
const events = new EventSource(eventsPath)
events.onerror = () => show({ state: 'disconnected' })
events.onmessage = ({ data }) => {
  const next = JSON.parse(data)
  if (next.page === current.page) return show(next.status)
  events.close()
  // The viewer may still write its address, so the next page drops it.
  sessionStorage.dropsAddress = next.run !== current.run
  location.reload()
}
if (sessionStorage.dropsAddress === 'true') history.replaceState(null, '', '/')
delete sessionStorage.dropsAddress
}</script>
`
}
