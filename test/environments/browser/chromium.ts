import { existsSync } from 'node:fs'

/**
 * Paths to try in order, unless `LIGHTCONE_CHROMIUM` is set. The headless shell comes first because
 * it renders a page in half the CPU time.
 */
const candidatePaths = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
]

/** The path of a Chromium on this machine; undefined where there is none. */
export function findChromium(): string | undefined {
  const configured = process.env.LIGHTCONE_CHROMIUM
  return (configured === undefined ? candidatePaths : [configured]).find((path) => existsSync(path))
}
