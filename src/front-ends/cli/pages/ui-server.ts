import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { renderStatusBar, type UiStatus, type UiUpdate } from './ui-status-bar.ts'

const host = '127.0.0.1'
const EVENTS_PATH = '/news'

export interface UiServer {
  readonly address: string
  /** Pages that never change, by file name. They take precedence over the page of `show`. */
  readonly files: Map<string, string>
  /**
   * Replaces the page. Connected browsers reload, and keep their position if `run` is unchanged.
   * @param run defaults to the previous one
   */
  readonly show: (html: string, status: UiStatus, run?: string) => void
  /** Changes the line above the page. */
  readonly setStatus: (status: UiStatus) => void
  readonly close: () => Promise<void>
}

/**
 * Serves one page on the loopback interface and notifies browsers through server-sent events when
 * it changes.
 * @throws UsageError if the port is unavailable.
 */
export async function openUiServer(port: number): Promise<UiServer> {
  const server = createServer()
  server.listen(port, host)
  try {
    await once(server, 'listening')
  } catch (error) {
    throw new UsageError(
      `Expected --port to be a port that is free, got ${port} (${(error as NodeJS.ErrnoException).code}); without it, a free one is taken.`,
    )
  }
  const boundPort = (server.address() as AddressInfo).port
  const address = `http://${host}:${boundPort}/`

  let currentHtml = ''
  const files = new Map<string, string>()
  let current: UiUpdate = { page: '', run: '', status: { state: 'running', summary: '' } }
  const clients = new Set<ServerResponse>()
  server.on('request', handleRequest)

  function show(html: string, status: UiStatus, run = current.run): void {
    currentHtml = html
    current = { ...current, page: hash('sha256', html), run }
    setStatus(status)
  }

  function setStatus(status: UiStatus): void {
    current = { ...current, status }
    for (const client of clients) notify(client)
  }

  async function close(): Promise<void> {
    const closed = once(server, 'close')
    server.close()
    server.closeAllConnections()
    await closed
  }

  function handleRequest({ url, headers }: IncomingMessage, response: ServerResponse): void {
    const end = (status: number, type: string, text: string) =>
      response
        .writeHead(status, {
          'content-type': `${type}; charset=utf-8`,
          'cache-control': 'no-store',
        })
        .end(text)
    // Check the Host header to prevent DNS rebinding attacks.
    const names = [host, 'localhost'].map((name) => `${name}:${boundPort}`)
    const file = files.get(url?.slice(1) || 'index.html')
    if (!names.includes(headers.host ?? ''))
      end(403, 'text/plain', `This page is only served at ${address}`)
    else if (file !== undefined) end(200, 'text/html', file)
    else if (url === EVENTS_PATH) subscribe(response)
    else if (url === '/') end(200, 'text/html', currentHtml + renderStatusBar(current, EVENTS_PATH))
    else end(404, 'text/plain', `There is nothing here; the page is at ${address}`)
  }

  function subscribe(client: ServerResponse): void {
    client.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' })
    clients.add(client)
    client.on('close', () => clients.delete(client))
    notify(client)
  }

  /** A client that has another page reloads. */
  function notify(client: ServerResponse): void {
    client.write(`data: ${JSON.stringify(current)}\n\n`)
  }

  return { address, files, show, setStatus, close }
}

/**
 * Parses `--port`; 0 selects any free port.
 * @throws UsageError if it is not a port number.
 */
export function parsePort(text = '0'): number {
  const port = Number(text)
  if (!/^\d+$/.test(text) || port > 65_535)
    throw new UsageError(`Expected --port to be a number up to 65535, such as 4000, got '${text}'.`)
  return port
}
