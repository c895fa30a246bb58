// Puts a marked value in each part of its traffic and output. The values are plain words, which
// the names of calls would not mask.
import { once } from 'node:events'
import { connect } from 'node:net'

export async function sendSecrets() {
  console.log('marked-log')
  console.error('marked-error')
  const response = await fetch('http://api/orders?key=marked-query', {
    method: 'POST',
    headers: { authorization: 'marked-header' },
    body: JSON.stringify({ password: 'marked-body' }),
  })
  await response.text()
  const socket = connect(6379, 'api')
  for (const command of ['HELLO 3 AUTH me marked-password', 'SET user:marked-key marked-value']) {
    const words = command.split(' ').map((word) => `$${word.length}\r\n${word}\r\n`)
    socket.write(`*${words.length}\r\n${words.join('')}`)
    await once(socket, 'data')
  }
}

if (process.env.API_KEY === 'marked-variable') sendSecrets()
