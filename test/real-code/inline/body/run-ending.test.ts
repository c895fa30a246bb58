import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { crash, ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { listWarnings, runOnce } from '../run-once.ts'

describe('after the body has returned', () => {
  it('the timeout of a call that a quorum did not need fails the test, unless it is caught', async () => {
    const put = (onError?: () => void) => async (sim: Sim) => {
      for (const name of 'ab') sim.node(name, (node) => node.onMessage(() => 'ok'))
      await sim.inject(crash('b'))
      await new Promise((done) => [...'ab'].map((name) => sim.call(name, 1).then(done, onError)))
    }
    await expect(runOnce(put(), { budget: 0 })).rejects.toThrow('b did not reply')
    expect(await listWarnings(put(() => {}))).toEqual([])
  })

  it('any error of an invariant still fails the test', async () => {
    const body = (sim: Sim) => {
      let text = '{}'
      sim.always(() => JSON.parse(text))
      delay(5).then(() => (text = '{'))
    }
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(SyntaxError)
  })

  it('any error of a hook still fails the test', async () => {
    const body = () => onTestFinished(() => JSON.parse('{'))
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(SyntaxError)
  })

  it('a hook may change real files, and other work may not', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'lightcone-hook-'))
    const cleanUp = () => delay(10).then(() => rm(folder, { recursive: true, force: true }))
    writeFileSync(join(folder, 'file'), '')
    const meddle = () => {
      onTestFinished(cleanUp)
      setTimeout(() => rmSync(folder, { recursive: true }), 5)
    }
    await expect(runOnce(meddle)).rejects.toThrow(/called fs.rmSync/)
    expect(existsSync(folder)).toBe(true)
    await runOnce(() => onTestFinished(cleanUp))
    expect(existsSync(folder)).toBe(false)
  })
})

it('a hang is reported as one after an earlier test left a timer', { tags: 'slow' }, async () => {
  const poll = async () => {
    for (;;) await delay(1_000)
  }
  await runOnce((sim) => sim.node('poller', () => [poll()]))
  const hang = runOnce((sim) => sim.until(() => false), { budget: 0 })
  await expect(hang).rejects.toThrow(/^The test is still waiting/)
})

it('sim.until rejects at its timeout, unless the condition was met', () =>
  runOnce(async (sim) => {
    const start = Date.now()
    const state = { isReady: false }
    setTimeout(() => (state.isReady = true), 700)
    const wait = () => sim.until(() => state.isReady, ms(500))
    await expect(wait()).rejects.toMatchObject({ name: 'TimeoutError' })
    expect(Date.now() - start).toBe(500)
    expect([await wait(), Date.now() - start]).toEqual([true, 700])
  }))
