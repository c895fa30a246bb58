/** A status line that is rewritten in place. Does nothing if standard error is not a terminal. */
export class ProgressLine {
  private writtenAt = 0
  private shown = false

  /** Updates the line, at most ten times a second. */
  show(text: () => string): void {
    const now = Date.now()
    if (!process.stderr.isTTY || now - this.writtenAt < 100) return
    this.writtenAt = now
    this.shown = true
    const line = text()
    const width = process.stderr.columns || 80
    process.stderr.write(`\r\x1b[2K${line.length < width ? line : `${line.slice(0, width - 2)}…`}`)
  }

  clear(): void {
    if (this.shown) process.stderr.write('\r\x1b[2K')
    this.shown = false
  }
}
