import { GoTrueClient } from '@supabase/auth-js'
import { races } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

const createSession = (number) => ({
  access_token: `access-${number}`,
  refresh_token: `refresh-${number}`,
  expires_in: 3600,
  expires_at: Math.floor(Date.now() / 1000) + 3600,
  user: { id: 'ann' },
})

class FakeStorage {
  items = new Map([['session', JSON.stringify(createSession(0))]])

  async getItem(key) {
    return this.items.get(key) ?? null
  }

  async setItem(key, value) {
    this.items.set(key, value)
  }

  async removeItem(key) {
    this.items.delete(key)
  }
}

class FakeAuthServer {
  isRevoked = false

  async logout() {
    this.isRevoked = true
    return { status: 200, body: {} }
  }

  async refresh() {
    if (this.isRevoked) return { status: 400, body: { error_code: 'refresh_token_not_found' } }
    return { status: 200, body: createSession(1) }
  }
}

const check = (signOutAndRefresh, options) =>
  simulated({ faults: [races()], ...options }, async (sim) => {
    const server = sim.fake('auth', new FakeAuthServer())
    const client = new GoTrueClient({
      url: 'http://auth.invalid',
      storage: sim.fake('storage', new FakeStorage()),
      storageKey: 'session',
      autoRefreshToken: false,
      async fetch(url) {
        const { status, body } = await (url.includes('logout') ? server.logout() : server.refresh())
        return Response.json(body, { status })
      },
    })
    await client.initialize()
    await signOutAndRefresh(client)
    const { data } = await client.getSession()
    expect(data.session, 'the user is still signed in').toBeNull()
  })

test('a refresh during a sign-out stores the session again', () =>
  check(
    (client) => Promise.all([client.signOut({ scope: 'local' }), client.refreshSession()]),
    expectBug(/still signed in/),
  ))

test('control: a refresh after a sign-out stores nothing', () =>
  check(async (client) => {
    await client.signOut({ scope: 'local' })
    await client.refreshSession()
  }))
