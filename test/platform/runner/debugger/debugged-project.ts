import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Debugger } from 'node:inspector'
import { SourceMap } from 'node:module'
import { type AddressInfo, createServer } from 'node:net'
import { basename, resolve } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { InspectorClient } from './inspector-client.ts'

interface DebugOptions {
  /** Evaluated at each pause. */
  readonly expression?: string
  readonly pauseMs?: number
  /** How often to step over a statement after the first pause. */
  readonly stepCount?: number
  /** The user's own breakpoint. */
  readonly breakpoint?: Debugger.SetBreakpointByUrlParameterType
}

/** A user's project, in which the commands that reports print are run as they are pasted. */
export class DebuggedProject extends BuiltCommand {
  install(files: Readonly<Record<string, string>>): void {
    this.link('node_modules/lightcone', builtPackage())
    for (const name of ['vitest', 'fast-check'])
      this.link(`node_modules/${name}`, `node_modules/${name}`)
    for (const [path, text] of Object.entries(files)) this.write(path, text)
  }

  /** Attaches to the process if it waits for a debugger. A pause reads `file.ts:12 value`. */
  async paste(
    command: string,
    options: DebugOptions = {},
  ): Promise<{ output: string; pauses: string[]; code: number }> {
    const local = command
      .replace('npx vitest', `node "${resolve('node_modules/vitest/vitest.mjs')}"`)
      .replace('npx lightcone', `node "${this.main}"`)
      .replace(/--inspect-(?:brk|wait)/, `$&=127.0.0.1:${await findFreePort()}`)
      .replace(/(?<=^| )node /, `"${process.execPath}" `)
    const env = { ...process.env, ...this.installation, NO_COLOR: '1' }
    const child = spawn(`exec env ${local}`, { shell: true, cwd: this.folder, env })
    onTestFinished(() => {
      child.kill()
    })
    const pauses: string[] = []
    let output = ''
    let attached: Promise<void> | undefined
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text
        const url = /listening on (ws:\S+)\n/.exec(output)?.[1]
        if (url) attached ??= attach(url, pauses, options)
      })
    const [code] = await once(child, 'close')
    await attached
    return { output, pauses, code }
  }
}

async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}

async function attach(url: string, pauses: string[], options: DebugOptions): Promise<void> {
  const { expression = '""', pauseMs = 0, stepCount = 0, breakpoint } = options
  const client = await InspectorClient.connect(url)
  const scripts = new Map<string, Debugger.ScriptParsedEventDataType>()
  client.on('Debugger.scriptParsed', (script) => scripts.set(script.scriptId, script))
  client.on('NodeRuntime.waitingForDisconnect', () => client.close())
  client.on('Debugger.paused', async ({ callFrames }: Debugger.PausedEventDataType) => {
    const { location, callFrameId } = callFrames[0]!
    const script = scripts.get(location.scriptId)!
    // With --inspect-brk, vitest pauses at the start of the test file.
    if (script.url.endsWith('.test.ts') && location.lineNumber === 0)
      return client.post('Debugger.resume')
    const { result } = await client.post<Debugger.EvaluateOnCallFrameReturnType>(
      'Debugger.evaluateOnCallFrame',
      { callFrameId, expression },
    )
    pauses.push(
      `${basename(script.url)}:${findSourceLine(script, location)} ${result.value}`.trim(),
    )
    await setTimeout(pauseMs)
    return client.post(pauses.length <= stepCount ? 'Debugger.stepOver' : 'Debugger.resume')
  })
  await client.post('NodeRuntime.notifyWhenWaitingForDisconnect', { enabled: true })
  await client.post('Debugger.enable')
  if (breakpoint) await client.post('Debugger.setBreakpointByUrl', breakpoint)
  await client.post('Runtime.runIfWaitingForDebugger')
}

function findSourceLine(
  { sourceMapURL }: Debugger.ScriptParsedEventDataType,
  { lineNumber, columnNumber = 0 }: Debugger.Location,
): number {
  if (!sourceMapURL?.startsWith('data:')) return lineNumber + 1
  const map = new SourceMap(JSON.parse(atob(sourceMapURL.split(',')[1]!)))
  return Object(map.findEntry(lineNumber, columnNumber)).originalLine + 1
}
