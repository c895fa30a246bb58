import { setTimeout as sleep } from 'node:timers/promises'
import { GoTrueClient } from '@supabase/auth-js'

const createSession = (number) => ({
  access_token: `access-${number}`,
  refresh_token: `refresh-${number}`,
  expires_in: 3600,
  expires_at: Math.floor(Date.now() / 1000) + 3600,
  user: { id: 'ann' },
})

/** The storage is asynchronous, but keeps the order of its calls. */
function createStorage() {
  const items = new Map([['session', JSON.stringify(createSession(0))]])
  let queue = Promise.resolve()
  function enqueue(work) {
    queue = queue.then(() => sleep(2)).then(work)
    return queue
  }
  return {
    getItem: (key) => enqueue(() => items.get(key) ?? null),
    setItem: (key, value) => enqueue(() => items.set(key, value)),
    removeItem: (key) => enqueue(() => items.delete(key)),
  }
}

function createFetch() {
  let isRevoked = false
  return async (url) => {
    await sleep(20)
    if (url.includes('logout')) {
      isRevoked = true
      return Response.json({})
    }
    if (isRevoked) return Response.json({ error_code: 'refresh_token_not_found' }, { status: 400 })
    return Response.json(createSession(1))
  }
}

for (const overlaps of [true, false]) {
  const client = new GoTrueClient({
    url: 'http://auth.invalid',
    storage: createStorage(),
    storageKey: 'session',
    autoRefreshToken: false,
    fetch: createFetch(),
  })
  await client.initialize()
  const signOut = client.signOut({ scope: 'local' })
  if (!overlaps) await signOut
  await Promise.all([signOut, client.refreshSession()])
  const { data } = await client.getSession()
  console.log({ overlaps, isStillSignedIn: data.session !== null })
}
