// Drives the system's Firefox through Marionette, its built-in protocol: JSON after a length and a
// colon. Playwright needs a Firefox of its own, or commands that an ESR lacks.

import { type ChildProcess, spawn } from 'node:child_process'
import { on, once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

/** Turns off the services that use the network by themselves. No host name resolves, either. */
const offlinePreferences = {
  'app.normandy.enabled': false,
  'app.update.auto': false,
  'browser.region.network.url': '',
  'browser.safebrowsing.malware.enabled': false,
  'browser.safebrowsing.phishing.enabled': false,
  'browser.search.update': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'dom.push.connection.enabled': false,
  'extensions.blocklist.enabled': false,
  'extensions.systemAddon.update.enabled': false,
  'extensions.update.enabled': false,
  'media.gmp-manager.updateEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'network.dns.disabled': true,
  'network.proxy.type': 0,
  'network.trr.mode': 5,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'toolkit.telemetry.enabled': false,
}

/** WebDriver's codes. */
export const keys = { control: '\uE009', enter: '\uE006' }

/** A headless Firefox with a fresh profile. */
export class Firefox {
  private readonly profile = mkdtempSync(join(tmpdir(), 'lightcone-firefox-'))
  private readonly process: ChildProcess
  private socket: Socket | undefined
  private packets!: AsyncGenerator<unknown>

  constructor() {
    const preferences = Object.entries({ ...offlinePreferences, 'marionette.port': 0 })
    writeFileSync(
      join(this.profile, 'user.js'),
      preferences.map((pair) => `user_pref(${JSON.stringify(pair).slice(1, -1)});`).join('\n'),
    )
    this.process = spawn(
      process.env.LIGHTCONE_FIREFOX ?? 'firefox-esr',
      ['--headless', '--marionette', '--no-remote', '--profile', this.profile],
      {
        stdio: 'ignore',
        // Without the last variable, a release ignores the preference for its remote settings.
        env: { PATH: process.env.PATH, HOME: this.profile, MOZ_REMOTE_SETTINGS_DEVTOOLS: '1' },
      },
    )
  }

  async connect(): Promise<void> {
    await once(this.process, 'spawn')
    const portFile = join(this.profile, 'MarionetteActivePort')
    const readPort = () => (existsSync(portFile) ? Number(readFileSync(portFile, 'utf8')) : 0)
    while (readPort() === 0) {
      if (this.process.exitCode !== null) throw new Error('Firefox has ended before it listened.')
      await setTimeout(100)
    }
    this.socket = connect(readPort(), '127.0.0.1')
    this.packets = readPackets(this.socket)
    // The greeting.
    await this.packets.next()
    await this.send('NewSession', {})
    await this.send('SetTimeouts', { implicit: 60_000 })
    await this.send('SetWindowRect', { width: 1366, height: 768 })
  }

  async open(url: string): Promise<void> {
    for (const each of ['about:blank', url]) await this.send('Navigate', { url: each })
  }

  async click(selector: string): Promise<void> {
    await this.send('ElementClick', { id: await this.find(selector) })
  }

  /** Presses the keys of each chord together, such as `keys.control + 'a'`. */
  async press(...chords: string[]): Promise<void> {
    const actions = chords.flatMap((chord) =>
      ['keyDown', 'keyUp'].flatMap((type) => [...chord].map((value) => ({ type, value }))),
    )
    await this.send('PerformActions', { actions: [{ type: 'key', id: 'keyboard', actions }] })
  }

  /** Waits for an element, and returns its visible text. */
  async read(selector: string): Promise<string> {
    return (await this.send('GetElementText', { id: await this.find(selector) })) as string
  }

  async close(): Promise<void> {
    this.socket?.destroy()
    if (this.process.kill()) await once(this.process, 'exit')
    rmSync(this.profile, { recursive: true, maxRetries: 10 })
  }

  private async find(value: string): Promise<unknown> {
    try {
      return Object.values((await this.send('FindElement', { using: 'css selector', value }))!)[0]
    } catch (cause) {
      const script = 'return document.body.innerText'
      const text = await this.send('ExecuteScript', { script, args: [] })
      throw new Error(`Expected ${value} on the page, got:\n${text}`, { cause })
    }
  }

  private async send(command: string, parameters: object): Promise<unknown> {
    const packet = JSON.stringify([0, 1, `WebDriver:${command}`, parameters])
    this.socket!.write(`${Buffer.byteLength(packet)}:${packet}`)
    const [, , error, result] = (await this.packets.next()).value
    if (error) throw new Error(`${command}: ${error.message}`)
    return result?.value
  }
}

async function* readPackets(socket: Socket): AsyncGenerator<unknown> {
  let bytes = Buffer.alloc(0)
  for await (const [chunk] of on(socket, 'data', { close: ['close'] })) {
    bytes = Buffer.concat([bytes, chunk])
    const start = bytes.indexOf(':') + 1
    const end = start + Number.parseInt(bytes.toString('latin1', 0, start), 10)
    // One command is in flight at a time, so no second packet follows.
    if (start === 0 || bytes.length < end) continue
    yield JSON.parse(bytes.toString('utf8', start, end))
    bytes = bytes.subarray(end)
  }
}
