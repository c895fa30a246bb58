import { batch, computed, signal } from '@preact/signals'
import type { LiveFlight } from '../../explore/recording/live-run.ts'
import type { Action, Edit } from '../../explore/recording/plan-edits.ts'
import type { PlaySession } from '../../explore/recording/play-session.ts'
import type { PlayableScenario, Setup } from '../../explore/recording/playable-scenario.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { MenuAnchor } from '../controls/menu-anchor.ts'
import { createViewer, type Viewer } from '../viewer.ts'

/** What a link holds. */
interface SharedState {
  readonly setup: Setup
  readonly edits: readonly Edit[]
  readonly time: Micros
}

/** Indexes of a story and of one of its steps. */
interface StoryPosition {
  readonly index: number
  readonly step: number
}

/** At 1× speed, in wall-clock ms: a typical message's flight, and the longest wait for a timer. */
const [flightMs, idleMsMax] = [900, 6000]
const shrinkMsMax = 4000

/** The playground's state, as signals around a mutable session. */
export class Playground {
  readonly playable: PlayableScenario
  session: PlaySession
  readonly setup = signal<Setup>({ seed: '1' })
  /** The session's time. It changes with every frame. */
  readonly now = signal<Micros>(0)
  /** Changes whenever an event was handled or the run was replaced. */
  readonly revision = signal(0)
  readonly nodes = computed(() => (this.revision.value < 0 ? [] : this.session.run.listNodes()))
  readonly isPlaying = signal(true)
  readonly speed = signal(1)
  readonly story = signal<StoryPosition | null>(null)
  readonly isStepDone = signal(true)
  /** The violation that stopped the clock. */
  readonly violation = signal<Violation | null>(null)
  /** The clock stands still while a menu is open. */
  readonly menu = signal<(MenuAnchor & { readonly target: string | LiveFlight }) | null>(null)
  readonly notice = signal<{ readonly text: string } | null>(null)
  /** The trace viewer, while it is shown instead of the cluster. */
  readonly viewer = signal<Viewer | null>(null)
  /** The median delay of a message in µs, which sets the pace. */
  readonly latency: Micros

  constructor(playable: PlayableScenario) {
    this.playable = playable
    this.session = playable.start(this.setup.value)
    this.latency = playable.measureLatency()
  }

  /** Moves the clock on by what `elapsedMs` of wall-clock time show. */
  tick(elapsedMs: number): void {
    if (!this.isPlaying.value || this.menu.value || this.viewer.value) return
    this.update((session) => {
      const shownMs = elapsedMs * this.speed.value
      let stride = (shownMs * this.latency) / flightMs
      const { run } = session
      if (run.listFlights().length === 0) {
        const timers = run.simulation.nodes.flatMap((node) => run.listTimers(node))
        const [next] = timers.sort((a, b) => a.left - b.left)
        const idleStride = (shownMs * (next?.after ?? 0)) / idleMsMax
        stride = Math.max(stride, Math.min(idleStride, run.nextTime - session.now))
      }
      if (!session.advance(session.now + Math.ceil(stride))) this.isPlaying.value = false
    })
  }

  perform(action: Action): void {
    this.menu.value = null
    this.update((session) => session.perform(action))
    history.replaceState(null, '', this.getLink())
  }

  togglePlaying(): void {
    this.isPlaying.value = !this.isPlaying.value
    this.violation.value = null
  }

  step(): void {
    this.isPlaying.value = false
    this.update((session) => session.step())
  }

  /** Jumps to a time, or else to the previous event. A story's remaining script is abandoned. */
  rewind(time?: Micros): void {
    this.isPlaying.value = false
    this.violation.value = null
    this.menu.value = null
    this.update((session) => {
      session.script = []
      if (time === undefined) session.stepBack()
      else session.seek(time)
    })
  }

  /**
   * Starts from time 0, or at a step of a story. The earlier steps are run again, so that a step
   * begins as its text says, whatever the user did or rewound in between.
   */
  restart(setup: Setup, story: StoryPosition | null): void {
    this.update(() => {
      const session = this.playable.start(setup)
      const steps = story ? this.playable.lecture!.stories[story.index]!.steps : []
      for (const { script } of steps.slice(0, story?.step)) {
        session.script = script
        while (session.script.length > 0) this.skipScript(session)
      }
      session.script = steps[story?.step ?? 0]?.script ?? []
      this.session = session
      this.setup.value = setup
      this.violation.value = null
      this.menu.value = null
      this.isPlaying.value = true
      this.story.value = story
      history.replaceState(null, '', location.href.replace(/#.*/, ''))
    })
  }

  /** Finishes the story's step at once if it is unfinished, and otherwise plays the next. */
  continueStory(): void {
    const story = this.story.value
    if (story === null) return
    this.violation.value = null
    this.isPlaying.value = this.session.script.length === 0
    if (this.session.script.length > 0) this.update((session) => this.skipScript(session))
    else if (story.step + 1 < this.playable.lecture!.stories[story.index]!.steps.length)
      this.restart(this.setup.value, { ...story, step: story.step + 1 })
    else this.story.value = null
  }

  rewindStory(): void {
    const story = this.story.value
    if (story) this.restart(this.setup.value, { ...story, step: Math.max(0, story.step - 1) })
  }

  /** Runs to the script's end or a violation. A bug or an action can make a goal unreachable. */
  private skipScript(session: PlaySession): void {
    if (session.advance(session.now + 200 * this.latency)) session.script = []
  }

  /** Opens the run so far in the trace viewer; a violation is shrunk and explained first. */
  showTrace(violation: Violation | null): void {
    this.isPlaying.value = false
    this.update((session) => {
      const deadline = performance.now() + shrinkMsMax
      const plan = session.getPlan(violation?.at)
      const stop = () => performance.now() > deadline
      const trace = this.playable.createTrace(session, plan, violation?.property ?? null, stop)
      this.viewer.value = createViewer(trace)
    })
  }

  getLink(): string {
    const { edits, now } = this.session
    const state: SharedState = { setup: this.setup.value, edits, time: now }
    return `${location.href.replace(/#.*/, '')}#${encodeURIComponent(serialize(state))}`
  }

  /** Shows the moment that the page's URL holds, paused. */
  openLink(): void {
    if (location.hash.length < 2) return
    this.update(() => {
      const { setup, edits, time } = deserialize(
        decodeURIComponent(location.hash.slice(1)),
      ) as SharedState
      if (!Number.isSafeInteger(time) || time < 0) throw new Error('It holds no time.')
      const session = this.playable.start(setup, edits)
      session.seek(time)
      this.session = session
      this.setup.value = setup
      this.story.value = null
      this.isPlaying.value = false
      this.violation.value = session.violations.at(-1) ?? null
    }, 'This link is incomplete, or of another scenario. ')
  }

  /** Changes the session and publishes the result. An error or a new violation stops the clock. */
  private update(change: (session: PlaySession) => void, errorPrefix = ''): void {
    const { session } = this
    const { run, violations } = session
    const { events } = run.simulation
    batch(() => {
      try {
        change(session)
      } catch (error) {
        this.notice.value = { text: `${errorPrefix}${(error as Error).message}` }
        this.isPlaying.value = false
      }
      const violation = session.violations[violations.length]
      if (violation && session === this.session) {
        this.violation.value = violation
        this.isPlaying.value = false
      }
      this.now.value = this.session.now
      this.isStepDone.value = this.session.script.length === 0
      if (this.session.run !== run || run.simulation.events !== events) this.revision.value++
    })
  }
}
