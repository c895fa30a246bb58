import { describe, expect, it } from 'vitest'
import {
  addNode,
  alterMessage,
  clockDrift,
  clockJump,
  clog,
  crash,
  degrade,
  diskFault,
  type Fault,
  forgeMessage,
  heal,
  isolate,
  partition,
  partitionBridge,
  partitionOneWay,
  partitionRing,
  pause,
  removeNode,
  replayMessage,
  restart,
  resume,
  slow,
  upgrade,
  wipe,
  writeBack,
} from '../../../src/simulator/faults/fault.ts'
import { validateFault } from '../../../src/simulator/faults/validate.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { percent } from '../../../src/simulator/kernel/probability.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../src/simulator/network/latency.ts'

const nodes = ['n1', 'n2', 'n3', 'n4', 'leader']
const validate = (fault: unknown) => () =>
  validateFault(fault as Fault, nodes, ['v1', 'v2'], "faults[0] of 'x'")

describe('a valid fault', () => {
  it.each<[Fault]>([
    [crash('n1')],
    [crash('n1', { lasts: ms(300) })],
    [restart('n1')],
    [pause('n2', { lasts: 0 })],
    [resume('n2')],
    [addNode('n2')],
    [removeNode('n2', { keepsDisk: true })],
    [slow('n2', 2.5)],
    [wipe('leader')],
    [upgrade('n1', 'v2', { lasts: 5 })],
    [partition([['n1'], ['n2', 'n3']])],
    [partitionOneWay(['n1', 'n2'], ['n2', 'n3'])],
    [partitionBridge('n1', [['n2'], ['n3', 'n4']])],
    [partitionRing(['n1', 'n2', 'n3', 'n4'])],
    [isolate('leader')],
    [clog(['n1'], ['n1', 'n2'])],
    [degrade({ loss: percent(30), latency: uniform(1, 2), bandwidth: null })],
    [degrade({ order: 'fifo' }, { from: ['n1'], lasts: 7 })],
    [heal()],
    [clockJump('n1', -ms(5))],
    [writeBack('n1', 'log')],
    [clockDrift('n1', -999_999)],
    [diskFault('n1', 'bit-rot')],
    [replayMessage({ from: 'n1', back: 3 })],
    [alterMessage({ amount: 9 })],
    [{ type: 'forge', message: 7 }],
    [forgeMessage({ type: 'pay' }, { from: 'n1', to: 'n2' })],
  ])('%j passes', (fault) => {
    expect(validate(fault)).not.toThrow()
  })
})

describe('an invalid fault is rejected:', () => {
  it.each<[string, unknown, string]>([
    ['no type', {}, 'got nothing.'],
    ['nothing', null, 'got nothing.'],
    ['an unknown type', { type: 'crsh', node: 'n1' }, "got 'crsh'. Did you mean 'crash'?"],
    ['a number for a type', { type: 7 }, 'got 7.'],
    [
      'an unknown node',
      crash('n33'),
      "crash.node to be the name of a node (n1, n2, n3, n4, leader), got 'n33'. Did you mean 'n3'?",
    ],
    ['a mistyped node', restart('leadr'), "got 'leadr'. Did you mean 'leader'?"],
    ['a node that could be anyone', pause('n9'), "got 'n9'. This is about"],
    ['no node', { type: 'wipe' }, 'wipe.node to be a name, got nothing.'],
    [
      'a negative time',
      { ...crash('n1'), lasts: -1 },
      'crash.lasts to be a time in whole µs, 0 or more, such as ms(100), got -1.',
    ],
    ['a fraction of a µs', { ...pause('n1'), lasts: 0.5 }, 'pause.lasts'],
    ['an endless time', { ...pause('n1'), lasts: Infinity }, 'got Infinity.'],
    [
      'a mistyped field',
      { type: 'crash', node: 'n1', last: 5 },
      "Unknown option 'last' in crash. Did you mean 'lasts'?",
    ],
    [
      'a field of another fault',
      { type: 'restart', node: 'n1', lasts: 5 },
      "Unknown option 'lasts' in restart.",
    ],
    ['a node that speeds up', slow('n1', 0.5), 'slow.factor to be a number, 1 or more, got 0.5.'],
    ['a node slow beyond number', slow('n1', Number.NaN), 'got NaN.'],
    [
      'a removal that keeps half a disk',
      { type: 'remove', node: 'n1', keepsDisk: 0.5 },
      'remove.keepsDisk to be true or false, got 0.5.',
    ],
    ['an unknown version', upgrade('n1', 'v3x'), "upgrade.to to be one of v1, v2, got 'v3x'."],
    ['a mistyped version', upgrade('n1', 'v22'), "Did you mean 'v2'?"],
    ['a partition without a cut', { type: 'partition' }, 'partition.cut to be an object'],
    [
      'an unknown shape',
      { type: 'partition', cut: { shape: 'rings' } },
      "got 'rings'. Did you mean 'ring'?",
    ],
    [
      'a field of another shape',
      { type: 'partition', cut: { shape: 'ring', groups: [] } },
      "Unknown option 'groups' in partition.cut.",
    ],
    [
      'groups that are no lists',
      { type: 'partition', cut: { shape: 'groups', groups: ['n1', 'n2'] } },
      'lists of nodes',
    ],
    [
      'a ring that is no list',
      { type: 'partition', cut: { shape: 'ring', ring: 'n1' } },
      'a list of nodes',
    ],
    [
      'an unknown node in a group',
      partition([['n1'], ['n22']]),
      "partition.cut to be the name of a node (n1, n2, n3, n4, leader), got 'n22'. Did you mean 'n2'?",
    ],
    ['one node in two groups', partition([['n1', 'n2'], ['n2']]), '"n2" twice'],
    ['one group', partition([['n1', 'n2']]), 'at least two groups'],
    ['a bridge on a side', partitionBridge('n1', [['n1'], ['n2']]), '"n1" twice'],
    ['a ring of three', partitionRing(['n1', 'n2', 'n3']), 'at least 4 nodes'],
    [
      'nobody to cut off',
      { type: 'partition', cut: { shape: 'isolate' } },
      'partition.cut.node to be a name, got nothing.',
    ],
    [
      'a replay of a message to come',
      { type: 'replay', back: -1 },
      'replay.back to be a whole number, 0 or more',
    ],
    [
      'a replay of nobody',
      replayMessage({ from: 'n33' }),
      "replay.from to be the name of a node (n1, n2, n3, n4, leader), got 'n33'. Did you mean 'n3'?",
    ],
    [
      'another type of message',
      alterMessage({ type: 'pay' }),
      'other than its type (forge one instead)',
    ],
    [
      'a change of nothing',
      alterMessage({}),
      'alter.change to be fields of a message other than its type (forge one instead), such as { amount: 1000 }, got {}.',
    ],
    [
      'a forgery without a type',
      { type: 'forge', from: 'n1', to: 'n2', message: {} },
      "forge.message to be a message with a type, such as { type: 'transfer', amount: 1000 }, got {}.",
    ],
    [
      'a forgery for nobody',
      { type: 'forge', from: 'n1', message: { type: 'pay' } },
      'forge.to to be the name of a node (n1, n2, n3, n4, leader), got nothing.',
    ],
    [
      'a clog from nobody',
      clog([], ['n1']),
      "clog.from to be a list of different names, such as ['n1', 'n2'], got [].",
    ],
    [
      'a clog from one node, not a list',
      { type: 'clog', from: 'n1', to: ['n2'] },
      "clog.from to be a list of different names, such as ['n1', 'n2'], got 'n1'.",
    ],
    [
      'a clog to one node twice',
      clog(['n1'], ['n2', 'n2']),
      "clog.to to be a list of different names, such as ['n1', 'n2'], got ['n2', 'n2'].",
    ],
    [
      'a degradation without a change',
      { type: 'degrade' },
      'degrade.change to be given, got nothing.',
    ],
    [
      'a mistyped change',
      degrade({ los: 5 } as never),
      "Unknown option 'los' in degrade.change. Did you mean 'loss'?",
    ],
    [
      'a loss that is no probability',
      degrade({ loss: 0.3 }),
      'degrade.change.loss to be a share in whole millionths, from 0 to a million, such as percent(10), got 0.3.',
    ],
    [
      'an impossible latency',
      degrade({ latency: { type: 'uniform', min: 5, max: 1 } }),
      'degrade.change.latency.max',
    ],
    [
      'a degradation of an unknown node',
      degrade({}, { to: ['n44'] }),
      "degrade.to to be the name of a node (n1, n2, n3, n4, leader), got 'n44'. Did you mean 'n4'?",
    ],
    ['a file without a name', writeBack('n1', ''), "writeBack.file to be a name, got ''."],
    ['a jump by a fraction', clockJump('n1', 0.5), 'clockJump.by'],
    [
      'a jump by nothing',
      { type: 'clockJump', node: 'n1' },
      'clockJump.by to be a whole number, got nothing.',
    ],
    ['a clock that stands still', clockDrift('n1', -1_000_000), 'clockDrift.drift'],
    ['a drift of nothing', { type: 'clockDrift', node: 'n1' }, 'clockDrift.drift'],
    [
      'an unknown disk fault',
      diskFault('n1', 'bitrot' as 'bit-rot'),
      "got 'bitrot'. Did you mean 'bit-rot'?",
    ],
  ])('%s', (_what, fault, message) => {
    expect(validate(fault)).toThrow(UsageError)
    expect(validate(fault)).toThrow(message)
    expect(validate(fault)).toThrow(/This is about faults\[0\] of 'x'\.$/)
  })

  it('a duration in place of the options', () => {
    expect(() => crash('n1', 300 as never)).toThrow(
      'the options of crash() to be an object, got 300.',
    )
  })

  it('an upgrade where the scenario has no versions', () => {
    expect(() => validateFault(upgrade('n1', 'v2'), nodes, [], 'faults[0]')).toThrow(
      "Expected the scenario to have versions: { 'v2': … } for upgrade.to to name, got none. This is about faults[0].",
    )
  })
})
