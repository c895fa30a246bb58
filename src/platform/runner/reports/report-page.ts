import { gzipSync } from 'node:zlib'
import type { Explanation } from '../../../failures/explain/explain.ts'
import type { Recording } from '../../../failures/recording/recording.ts'
import type { ReportOrigin } from '../../../failures/recording/report-origin.ts'
import { fromJsonValue, serialize, toJsonValue } from '../../../simulator/data/serialize.ts'
import { escapeMarkup } from '../../../simulator/kernel/markup.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { hiddenValuesNote, showsSecrets } from '../../../simulator/trace/credentials.ts'
import { CredentialFilter } from '../../credentials/credential-filter.ts'
import { version } from '../../version.ts'
import { annotateRecording } from './annotation-recorder.ts'
import { readProtocolViews, readViewerAsset } from './page-assets.ts'

interface ReportExtras {
  /** The run of the shrunk failure, if it differs from the main recording. */
  readonly shrunk?: Recording | null
  /** Whether the report may connect to its server for live reload. */
  readonly isServed?: boolean
  /** The failure. A page without code reruns it, to record its states and logs. */
  readonly explained?: { readonly scenario: Scenario; readonly explanation: Explanation } | null
  /** Progress counters read by the watchdog. */
  /** The filter of the failure's text, which may know further credentials. */
  readonly filter?: CredentialFilter
}

/**
 * Renders a self-contained HTML report: the viewer, the recordings and, if available, the
 * scenario's code. `origin` describes the run's source: lightcone version (`engine`), scenario and
 * commands. A page with code keeps its credentials, because it reruns the scenario.
 */
export function renderReportHtml(
  recording: Recording,
  origin: ReportOrigin,
  code: string | null,
  extras: ReportExtras = {},
): string {
  const { shrunk = null, isServed = false, explained } = extras
  const data = { origin, recording, shrunk }
  if (code !== null) return renderViewer(data, code, isServed)
  const annotate = (run: Recording) =>
    explained ? annotateRecording(explained.scenario, explained.explanation, run) : run
  const { filter = new CredentialFilter(explained?.scenario) } = extras
  const annotated = filter.collect(() =>
    shrunk ? { ...data, shrunk: annotate(shrunk) } : { ...data, recording: annotate(recording) },
  )
  const plain = fromJsonValue(toJsonValue(annotated, { usesBase64: true })) as ReportData
  const hidden = filter.hide(plain)
  const hidesNothing = hidden === plain && (filter.credentials.size === 0 || showsSecrets())
  if (hidesNothing) return renderViewer(hidden, null, isServed)
  const notLive = `${hidden.origin.notLive ?? ''} ${hiddenValuesNote}`.trim()
  return renderViewer({ ...hidden, origin: { ...hidden.origin, notLive } }, null, isServed)
}

interface ReportData {
  readonly origin: ReportOrigin
  readonly recording: Recording
  readonly shrunk: Recording | null
}

function renderViewer(
  { origin, recording, shrunk }: ReportData,
  code: string | null,
  isServed: boolean,
): string {
  const data = `<script type="application/json" id="lightcone-origin">${escapeJson(serialize(origin))}</script>
<script type="application/gzip" id="lightcone-recording">${compress(recording)}</script>
${shrunk === null ? '' : `<script type="application/gzip" id="lightcone-shrunk">${compress(shrunk)}</script>`}`
  const kinds = recording.nodes.map(({ kind }) => kind)
  return renderPage({ title: recording.title, kinds, code, data, app: 'page', isServed })
}

interface PageParts {
  readonly title: string
  /** The node kinds whose protocol views are embedded. */
  readonly kinds: readonly string[]
  /** The bundle of the scenario and the engine. */
  readonly code: string | null
  /** Markup that comes before the scripts. */
  readonly data: string
  /** The trace viewer, the playground, or no script. */
  readonly app: 'page' | 'play' | null
  readonly isServed?: boolean
}

/** Renders a page that loads nothing. */
export function renderPage({ title, kinds, code, data, app, isServed }: PageParts): string {
  const views = readProtocolViews().filter((view) =>
    view.kinds.some((kind) => kinds.includes(kind)),
  )
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="generator" content="lightcone ${version}">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; worker-src blob:${isServed ? "; connect-src 'self'" : ''}">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<style>${readViewerAsset('page.css')}${app === 'page' ? '' : readViewerAsset('play.css')}</style>
</head>
<body>
${app === null ? '' : '<div id="page"><noscript>This page draws a run of a simulated system, and needs JavaScript for it.</noscript></div>'}
${data}
${code === null ? '' : `<script type="module" id="lightcone-live">${escapeScript(code)}</script>`}
${views.map(({ script }) => `<script>${escapeScript(script)}</script>\n`).join('')}${app === null ? '' : `<script type="module">${escapeScript(readViewerAsset(`${app}.js`))}</script>`}
</body>
</html>
`
}

function compress(recording: Recording): string {
  return gzipSync(serialize(recording, { usesBase64: true })).toString('base64')
}

/** Escapes `<` so that JSON can be embedded in a script element. */
function escapeJson(json: string): string {
  return json.replaceAll('<', '\\u003c')
}

/**
 * Escapes sequences that would end a script element or open a comment inside it (HTML, §4.12.1.3).
 */
function escapeScript(code: string): string {
  return code.replace(/<(?=\/script|script)/gi, '\\x3c').replaceAll('<!--', '\\x3c!--')
}
