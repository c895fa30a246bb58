import { readUnsigned, writeUnsigned } from '../../../simulator/trace/wire/integers.ts'

/** In the order of their identifiers, from 1. */
export const defaultSettings = {
  headerTableSize: 4_096,
  enablePush: true,
  maxConcurrentStreams: 0xffff_ffff,
  initialWindowSize: 65_535,
  maxFrameSize: 16_384,
  maxHeaderListSize: 65_535,
}

export type Settings = typeof defaultSettings

const names = Object.keys(defaultSettings) as (keyof Settings)[]

/** An identifier has two bytes, and its value four. */
const entryLength = 6

export function writeSettings(settings: Partial<Settings>): string {
  const writeEntry = (name: keyof Settings, index: number) =>
    settings[name] === undefined
      ? ''
      : writeUnsigned(index + 1, 2) + writeUnsigned(Number(settings[name]), 4)
  return names.map(writeEntry).join('')
}

/** Applies the payload of a SETTINGS frame. */
export function applySettings(settings: Settings, payload: string): void {
  for (let offset = 0; offset < payload.length; offset += entryLength) {
    const name = names[readUnsigned(payload, offset, 2) - 1]
    const value = readUnsigned(payload, offset + 2, 4)
    if (name === 'enablePush') settings[name] = value === 1
    else if (name !== undefined) settings[name] = value
  }
}
