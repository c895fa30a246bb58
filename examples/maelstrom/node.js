// Maelstrom's protocol over standard input and output, shared by all examples in this folder.
import { randomInt } from 'node:crypto'

export const node = { id: '', peers: [] }

const waiting = new Map()
// Start at a random ID, so that responses to an earlier incarnation are not mistaken for ours.
let sent = randomInt(1e6) * 1e6

export function send(dest, body) {
  console.log(JSON.stringify({ src: node.id, dest, body }))
}

/** Sends a request. Resolves to the response, or to an error with code 0 on timeout. */
export function call(dest, body) {
  const id = ++sent
  send(dest, { ...body, msg_id: id })
  return new Promise((resolve) => {
    const timer = setTimeout(() => waiting.get(id)({ type: 'error', code: 0 }), 200)
    waiting.set(id, (answer) => {
      clearTimeout(timer)
      waiting.delete(id)
      resolve(answer)
    })
  })
}

/** Unlike `node:readline`, this does not split at U+2028 and U+2029, which JSON strings may contain. */
function onLine(handle) {
  let unfinished = ''
  process.stdin.setEncoding('utf8').on('data', (text) => {
    const lines = (unfinished + text).split('\n')
    unfinished = lines.pop()
    for (const line of lines) handle(line)
  })
}

/** Responds to each request with the result of its type's handler. */
export function serve(handlers) {
  onLine(async (line) => {
    const { src, body } = JSON.parse(line)
    if ('in_reply_to' in body) return waiting.get(body.in_reply_to)?.(body)
    if (body.type === 'init')
      Object.assign(node, {
        id: body.node_id,
        peers: body.node_ids.filter((id) => id !== body.node_id),
      })
    const answer = await handlers[body.type]?.(body, src)
    if ('msg_id' in body)
      send(src, { type: `${body.type}_ok`, ...answer, in_reply_to: body.msg_id })
  })
}

/** Updates a service's record with compare-and-set. With --blind, overwrites concurrent changes. */
export async function update(service, key, change) {
  const { code, value: from = {} } = await call(service, { type: 'read', key })
  if (code === 0) return { type: 'error', code: 11 }
  const to = structuredClone(from)
  const result = change(to)
  const answer = await call(
    service,
    process.argv.includes('--blind')
      ? { type: 'write', key, value: to }
      : { type: 'cas', key, from, to, create_if_not_exists: true },
  )
  if (answer.code === 22) return update(service, key, change)
  return answer.type === 'error' ? answer : result
}
