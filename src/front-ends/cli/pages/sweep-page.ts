import { escapeMarkup } from '../../../simulator/kernel/markup.ts'
import { type Chart, renderChartsSvg } from '../../../simulator/metrics/chart.ts'

/** Renders a sweep's charts and tables as a self-contained HTML page. */
export function renderSweepHtml(title: string, charts: readonly Chart[], tables: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>${escapeMarkup(title)}</title>
<style>
:root { color-scheme: light dark; font: 15px system-ui, sans-serif; }
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.3rem; }
svg { display: block; width: 100%; height: auto; margin: 1rem 0; }
pre { overflow-x: auto; }
</style>
</head>
<body>
<h1>${escapeMarkup(title)}</h1>
${charts.map((chart) => renderChartsSvg([chart])).join('\n')}
<pre>${escapeMarkup(tables)}</pre>
</body>
</html>
`
}
