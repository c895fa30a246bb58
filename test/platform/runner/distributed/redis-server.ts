import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A private redis-server on loopback. It persists nothing except on SAVE. */
export class RedisServer {
  readonly password = 'open-sesame'
  private readonly folder = mkdtempSync(join(tmpdir(), 'lightcone-redis-'))
  private port = 0
  private process: ChildProcess | null = null

  get url(): string {
    return `redis://:${this.password}@127.0.0.1:${this.port}`
  }

  /** Starts on a free port. A restart reuses the same port. */
  async start(): Promise<void> {
    this.port ||= await freePort()
    const settings = {
      bind: '127.0.0.1',
      port: this.port,
      dir: this.folder,
      save: '',
      requirepass: this.password,
    }
    const server = spawn(
      'redis-server',
      Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]),
    )
    let log = ''
    await new Promise<void>((resolve, reject) => {
      server.on('error', reject).on('exit', () => reject(new Error(log)))
      server.stdout.on('data', (text) => {
        log += text
        if (log.includes('Ready to accept connections')) resolve()
      })
    })
    this.process = server
  }

  async kill(): Promise<void> {
    const { process } = this
    this.process = null
    if (process?.kill('SIGKILL')) await once(process, 'exit')
  }

  async remove(): Promise<void> {
    await this.kill()
    rmSync(this.folder, { recursive: true })
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return port
}
