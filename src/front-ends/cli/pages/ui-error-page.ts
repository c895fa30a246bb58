import { readFileSync } from 'node:fs'
import { isFile } from '../../../platform/corpus/project.ts'
import type { ScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import { escapeMarkup } from '../../../simulator/kernel/markup.ts'

/** Renders a scenario's error message, with a code excerpt if the message names a location. */
export function renderErrorPage({ name, path }: ScenarioFile, message: string): string {
  const [, file = path, line] = /^In (.+?): [\s\S]*\(line:column (\d+):\d+\)$/.exec(message) ?? []
  const code = line === undefined || !isFile(file) ? '' : renderCodeExcerpt(file, Number(line))
  return renderPage(
    name,
    `<h1>✗ ${escapeMarkup(name)} does not run</h1>\n<pre>${escapeMarkup(message)}</pre>\n${code}<p>The page reloads when the code is saved.</p>`,
  )
}

/** Renders the page for a status without a run to show. */
export function renderTitlePage({ name }: ScenarioFile): string {
  return renderPage(name, `<h1>${escapeMarkup(name)}</h1>`)
}

/** Renders the lines around `line` and highlights it. */
function renderCodeExcerpt(path: string, line: number): string {
  const lines = readFileSync(path, 'utf8').split('\n')
  const first = Math.max(0, line - 4)
  const shown = lines.slice(first, line + 3).map((text, index) => {
    const number = first + index + 1
    const row = `${String(number).padStart(5)}  ${escapeMarkup(text)}`
    return number === line ? `<mark>${row}</mark>` : row
  })
  return `<pre class="code">${shown.join('\n')}</pre>\n`
}

function renderPage(title: string, body: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<style>
:root { color-scheme: light dark; }
body { margin: 8vh auto; max-width: 60em; padding: 0 16px; font: 16px/1.5 system-ui, sans-serif; }
h1 { font-size: 1.3em; }
pre { white-space: pre-wrap; overflow-wrap: anywhere; font: 14px/1.6 ui-monospace, monospace; }
.code { border-left: 4px solid light-dark(#b3261e, #ff8a73); padding: 4px 12px; white-space: pre; overflow: auto; }
mark { background: light-dark(#fdecea, #3a1f1d); color: inherit; }
</style>
</head>
<body>
${body}
</body>
</html>
`
}
