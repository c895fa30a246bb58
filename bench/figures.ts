/** The ratio of the medians, and the range of the per-repeat ratios. */
function ratioOfMedians(
  measured: readonly number[],
  base: readonly number[],
): { ratio: number; low: number; high: number } {
  const ratios = measured.map((value, repeat) => value / base[repeat]!)
  return {
    ratio: median(measured) / median(base),
    low: Math.min(...ratios),
    high: Math.max(...ratios),
  }
}

export function formatRatio(
  measured: readonly number[],
  base: readonly number[],
  unit = '',
): string {
  const { ratio, low, high } = ratioOfMedians(measured, base)
  return `${formatNumber(ratio)}${unit} (${formatNumber(low)}–${formatNumber(high)})`
}

export function formatNumber(value: number): string {
  const rounded = value >= 1_000 ? Math.round(value) : Number(value.toPrecision(3))
  return rounded.toLocaleString('en-US', { maximumFractionDigits: 20 })
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[sorted.length >> 1]!
}

export function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[2K${text}`)
  else if (text !== '') console.error(text)
}
