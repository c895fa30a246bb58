/** The distributed transaction log (DT log) of a site. */
export interface DtLog<LogRecord> {
  /** The records on stable storage. */
  log: LogRecord[]
  /** Records written but not forced. The next forced write flushes them; a crash loses them. */
  tail: LogRecord[]
}

/**
 * Force-writes a record: it and all earlier records are durable before any message is sent (Mohan
 * et al. 1986, §2).
 */
export function force<LogRecord>(site: DtLog<LogRecord>, record: LogRecord): void {
  site.log.push(...site.tail, record)
  site.tail = []
}

/** Writes a record without forcing it: a crash before the next `force` loses it. */
export function write<LogRecord>(site: DtLog<LogRecord>, record: LogRecord): void {
  site.tail.push(record)
}
