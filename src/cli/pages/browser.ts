import { spawn } from 'node:child_process'
import { once } from 'node:events'

/** What tells whether somebody sits before a screen on which a browser can open. */
export interface Surroundings {
  readonly platform: NodeJS.Platform
  readonly isTerminal: boolean
  readonly env: Readonly<Record<string, string | undefined>>
}

/** The program that opens a page in a browser; `null` where there is no screen, as over ssh, or nobody before it. */
export function browserProgram({ platform, isTerminal, env }: Surroundings): string | null {
  if (!isTerminal || env.CI || env.SSH_CONNECTION || env.SSH_TTY) return null
  if (platform === 'darwin') return 'open'
  if (platform === 'win32') return 'explorer.exe'
  return env.DISPLAY || env.WAYLAND_DISPLAY ? 'xdg-open' : null
}

/** Opens a page in a browser, if there is one; whether there is. */
export async function openInBrowser(url: string): Promise<boolean> {
  const { platform, env, stdout } = process
  const program = browserProgram({ platform, env, isTerminal: stdout.isTTY })
  if (program === null) return false
  const browser = spawn(program, [url], { detached: true, stdio: 'ignore' })
  browser.unref()
  try {
    await once(browser, 'spawn')
    return true
  } catch {
    return false
  }
}
