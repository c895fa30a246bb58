import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { serialize } from '../../data/serialize.ts'
import type { PageOrigin } from '../../explore/recording/page-origin.ts'
import type { Recording } from '../../explore/recording/recording.ts'
import { escapeMarkup } from '../../kernel/markup.ts'
import { builtPageFile, builtViews } from './page-assets.ts'

/**
 * One HTML file that needs nothing besides itself: the page, the recording, and if there is any, the code.
 * @param isServed whether it may ask the server that it comes from for news
 */
export function reportPage(
  recording: Recording,
  origin: PageOrigin,
  code: string | null,
  isServed = false,
): string {
  const packed = gzipSync(serialize(recording)).toString('base64')
  const kinds = new Set(recording.nodes.map(({ kind }) => kind))
  const views = builtViews().filter((view) => view.kinds.some((kind) => kinds.has(kind)))
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="generator" content="lightcone ${origin.engine}">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; worker-src blob:${isServed ? "; connect-src 'self'" : ''}">
<link rel="icon" href="data:,">
<title>${escapeMarkup(recording.title)}</title>
<style>${studioFile('page.css')}</style>
</head>
<body>
<div id="page"><noscript>This page draws a run of a simulated system, and needs JavaScript for it.</noscript></div>
<script type="application/json" id="lightcone-origin">${asData(serialize(origin))}</script>
<script type="application/gzip" id="lightcone-recording">${packed}</script>
${code === null ? '' : `<script type="module" id="lightcone-live">${asScript(code)}</script>`}
${views.map(({ script }) => `<script>${asScript(script)}</script>\n`).join('')}<script type="module">${asScript(studioFile('page.js'))}</script>
</body>
</html>
`
}

function studioFile(name: string): string {
  return readFileSync(builtPageFile(`studio/${name}`), 'utf8')
}

/** JSON in which nothing looks like a tag. */
function asData(json: string): string {
  return json.replaceAll('<', '\\u003c')
}

/** Code that no HTML parser takes for the end of a script, or for the start of a comment in one (HTML, §4.12.1.3). */
function asScript(code: string): string {
  return code.replace(/<(?=\/script|script)/gi, '\\x3c').replaceAll('<!--', '\\x3c!--')
}
