import { createProgressLog } from '../../../platform/progress/progress-log.ts'

const REFRESH_INTERVAL_MS = 1_000
const REDRAW_INTERVAL_MIN_MS = 100
/** Shorter work writes nothing to a pipe. */
const FIRST_LOG_LINE_MS = 5_000

const activeLines = new Set<ProgressLine>()

/** Clears the progress of a command that has failed. */
export function clearProgressLines(): void {
  for (const line of activeLines) line.clear()
}

/** Makes room for a line that stays, while the work goes on. */
export function eraseProgressLines(): void {
  for (const line of activeLines) line.erase()
}

/**
 * Shows on standard error how far a command is. A terminal gets one line that is rewritten in place,
 * and a pipe or file gets a line now and then.
 */
export class ProgressLine {
  private readonly log = createProgressLog(Date.now, process.stderr, FIRST_LOG_LINE_MS)
  private text = () => ''
  private refresher: NodeJS.Timeout | undefined
  private drawnAt = 0
  private isDrawn = false

  /** Updates the line, which lasts until it is cleared. */
  show(text: () => string): void {
    this.showIfSlow(text)
    this.refresh()
  }

  /** Like {@link show}, for work that usually ends before anyone could read the line. */
  showIfSlow(text: () => string): void {
    activeLines.add(this)
    this.text = text
    this.refresher ??= setInterval(() => this.refresh(), REFRESH_INTERVAL_MS).unref()
  }

  /** Prints a line that stays, while the work goes on. */
  print(text: string): void {
    this.erase()
    process.stderr.write(`${text}\n`)
  }

  clear(): void {
    activeLines.delete(this)
    clearInterval(this.refresher)
    this.refresher = undefined
    this.erase()
  }

  private refresh(): void {
    if (process.stderr.isTTY) this.draw()
    else this.log((elapsedMs) => `${this.text().trim()} [${Math.round(elapsedMs / 1000)} s]`)
  }

  private draw(): void {
    const now = Date.now()
    if (now - this.drawnAt < REDRAW_INTERVAL_MIN_MS) return
    this.drawnAt = now
    this.isDrawn = true
    const line = this.text()
    const width = process.stderr.columns || 80
    process.stderr.write(`\r\x1b[2K${line.length < width ? line : `${line.slice(0, width - 2)}…`}`)
  }

  erase(): void {
    if (this.isDrawn) process.stderr.write('\r\x1b[2K')
    this.isDrawn = false
  }
}
