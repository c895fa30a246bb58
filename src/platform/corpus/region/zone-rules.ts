export const minuteMs = 60_000
const dayMs = 86_400_000
const timeMax = 8.64e15

export type LocalTimeRules = Pick<ZoneRules, 'timeZone' | 'getOffsetMs' | 'toUtc' | 'describe'>

/** These need no data from `Intl`, and so are the same in every version of Node.js. */
export const utcRules: LocalTimeRules = {
  timeZone: 'UTC',
  getOffsetMs: (time) => (Number.isNaN(time) ? time : 0),
  toUtc: (local) => local,
  describe: () => '+0000 (Coordinated Universal Time)',
}

/** The rules of a time zone. A local time is in ms since 1970 on that zone's clocks. */
export class ZoneRules {
  /** The canonical name, such as `America/Los_Angeles` for `US/Pacific`. */
  readonly timeZone: string
  private readonly formatOffset: (time: number) => string
  private readonly formatName: (time: number) => Intl.DateTimeFormatPart[]

  /** @param timeZone `undefined` for that of the machine. */
  constructor(timeZone: string | undefined, locale: string | undefined) {
    const offsets = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
    const names = new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'long' })
    this.timeZone = offsets.resolvedOptions().timeZone
    this.formatOffset = offsets.format
    this.formatName = names.formatToParts.bind(names)
  }

  getOffsetMs(time: number): number {
    if (!(Math.abs(time) <= timeMax)) return Number.NaN
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /GMT(?:(\D)(\d+):(\d+)(?::(\d+))?)?/.exec(
      this.formatOffset(time),
    )!
    const offset = (Number(hours) * 60 + Number(minutes)) * minuteMs + Number(seconds) * 1_000
    return sign === '+' ? offset : 0 - offset
  }

  /** A local time that is skipped or repeated has the offset from before the change (§21.4.1.26). */
  toUtc(local: number): number {
    const offsets = [-dayMs, dayMs, 0].map((shift) => this.getOffsetMs(local + shift))
    return local - (offsets.find((it) => this.getOffsetMs(local - it) === it) ?? offsets[0]!)
  }

  /** Returns the end of a time's text, such as `+0900 (Japan Standard Time)`. */
  describe(time: number): string {
    const offset = this.getOffsetMs(time)
    const digits = new Date(Math.abs(offset)).toISOString().slice(11, 16).replace(':', '')
    const { value } = this.formatName(time).find(({ type }) => type === 'timeZoneName')!
    return `${offset < 0 ? '-' : '+'}${digits} (${value})`
  }
}
