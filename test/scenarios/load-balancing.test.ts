import { expect, test } from 'vitest'
import outage from '../../scenarios/load-balancing/outage-of-ten-seconds-never-ends.ts'
import { seconds } from '../../src/engine.ts'
import { renderViewAsText } from '../front-ends/viewer/render-view-text.ts'
import { itPassesScenarios } from './passing-scenarios.ts'

itPassesScenarios('load-balancing', {
  'swarm-test': 12,
  'client-gets-one-answer': 4,
  'throttling-spares-a-full-server': 2,
  'timers-keep-their-durations': 6,
  'circuit-breaker-lets-one-try': 2,
  'edge-fails-over-to-another-region': 2,
  'restarted-server-is-cold': 1,
  'backend-keeps-order-and-deadlines': 1,
  'mesh-routes-through-sidecars': 1,
  'one-layer-retries-on-another-server': 1,
  'servers-leave-and-rejoin-the-rotation': 1,
  'traffic-counts-each-request-once': 1,
  'hot-key-spills-over': 2,
  'every-policy-recovers-from-chaos': 8,
})

test('the view shows the backlog that unlimited retries keep up', async () => {
  const text = await renderViewAsText('load-balancing', outage, seconds(45))
  for (const part of ['db1: backlog', 'db2: service', 'retries|4, with 10 of 10 tokens left|'])
    expect(text).toContain(part)
})
