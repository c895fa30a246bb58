// Maelstrom's workload unique-ids. With the bug, all nodes issue the same ids.
import { createInterface } from 'node:readline'

let count = 0

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body } = JSON.parse(line)
  const id = `${process.env.BUG ? '' : dest} ${++count}`
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id, id }
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }))
})
