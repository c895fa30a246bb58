import * as is from '../../options/checks.ts'
import { selectRules, type ZookeeperBug } from './bugs.ts'
import type { Rules } from './rules.ts'
import { type ZabOptions, type ZabSettings, zabSettings, zabShape } from './zab/options.ts'

/** How the servers of an ensemble are set up, all alike; all of it optional. */
export interface ZookeeperOptions extends Omit<ZabOptions, 'machine' | 'bug'> {
  /** A planted bug, by its name in `zookeeperBugs`. */
  readonly bug?: ZookeeperBug
}

export interface ZookeeperSettings extends Omit<ZabSettings, 'machine' | 'rules'> {
  readonly rules: Rules
}

/** @throws UsageError for options that make no sense. */
export function zookeeperSettings(given: ZookeeperOptions): ZookeeperSettings {
  const { bug, ...options } = is.options<ZookeeperOptions>(zabShape)(given, 'zookeeper()')
  const { tick, initLimit, syncLimit, finalizeWait, snapCount } = zabSettings(options)
  return { tick, initLimit, syncLimit, finalizeWait, snapCount, rules: selectRules(bug) }
}
