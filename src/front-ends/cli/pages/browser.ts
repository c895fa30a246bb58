import { spawn } from 'node:child_process'
import { once } from 'node:events'

/** The process properties used to detect an interactive desktop session. */
interface DisplayEnvironment {
  readonly platform: NodeJS.Platform
  readonly isTerminal: boolean
  readonly env: Readonly<Record<string, string | undefined>>
}

/**
 * Returns the command that opens a URL, or `null` in a headless or non-interactive session (SSH,
 * CI).
 */
export function findBrowserCommand({
  platform,
  isTerminal,
  env,
}: DisplayEnvironment): string | null {
  if (!isTerminal || env.CI || env.SSH_CONNECTION || env.SSH_TTY) return null
  if (platform === 'darwin') return 'open'
  if (platform === 'win32') return 'explorer.exe'
  return env.DISPLAY || env.WAYLAND_DISPLAY ? 'xdg-open' : null
}

/** Opens `url` in the default browser. Returns false if no browser could be started. */
export async function openInBrowser(url: string): Promise<boolean> {
  const { platform, env, stdout } = process
  const program = findBrowserCommand({ platform, env, isTerminal: stdout.isTTY })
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
