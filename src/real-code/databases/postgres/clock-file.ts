// The file through which the driver tells the running backend its virtual time and ids.

import { fchmodSync, ftruncateSync, openSync, writeSync } from 'node:fs'

const fieldNames = ['transactionStart', 'now', 'session', 'isStandby', 'xidOffset'] as const
/** The fields take this many bytes. The real process id of each session follows them. */
const fieldsLength = 80

export type ClockField = (typeof fieldNames)[number]

export class ClockFile {
  readonly path: string
  private readonly fd: number
  /** A real transaction id minus the one that clients see. */
  private xidOffset = 0
  private length = fieldsLength

  constructor(folder: string) {
    this.path = `${folder}/clock`
    this.fd = openSync(this.path, 'w')
    fchmodSync(this.fd, 0o644)
    this.write({ transactionStart: 0, now: 0, session: 0, isStandby: 0 })
  }

  startRun(xidOffset: number): void {
    this.xidOffset = xidOffset
    this.length = fieldsLength
    ftruncateSync(this.fd, fieldsLength)
  }

  /** Times are in µs. */
  write(fields: Readonly<Record<Exclude<ClockField, 'xidOffset'>, number>>): void {
    const values = fieldNames.map((name) => (name === 'xidOffset' ? this.xidOffset : fields[name]))
    writeSync(this.fd, values.join(' ').padEnd(fieldsLength), 0)
  }

  /** Makes every read of a field fail. */
  clear(): void {
    writeSync(this.fd, ''.padEnd(fieldsLength), 0)
  }

  addProcess(pid: number): void {
    this.length += writeSync(this.fd, ` ${pid}`, this.length)
  }
}

/** Returns the SQL for an array of the real process ids, by session number. */
export function readProcessIds(clockFile: string): string {
  return `string_to_array(trim(substr(pg_read_file(${clockFile}), ${fieldsLength})), ' ')::int[]`
}

/** Returns an SQL expression. `clockFile` is a literal with the file's path. */
export function readClockText(clockFile: string, name: ClockField): string {
  return `split_part(pg_read_file(${clockFile}, 0, ${fieldsLength}), ' ', ${fieldNames.indexOf(name) + 1})`
}

export function readClockField(clockFile: string, name: ClockField): string {
  return `${readClockText(clockFile, name)}::int8`
}
