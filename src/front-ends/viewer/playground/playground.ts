import { batch, computed, signal } from '@preact/signals'
import type { LiveFlight } from '../../../failures/recording/live-run.ts'
import type { Action } from '../../../failures/recording/plan-edits.ts'
import type { PlaySession } from '../../../failures/recording/play-session.ts'
import type { PlayableScenario, Setup } from '../../../failures/recording/playable-scenario.ts'
import {
  decodeLink,
  encodeLink,
  type StoryProgress,
} from '../../../failures/recording/playground-link.ts'
import type { Story } from '../../../failures/recording/story.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { getMenuAnchor, type MenuAnchor } from '../controls/menu-anchor.ts'
import { Viewer } from '../viewer.ts'
import { findDrawing } from './protocols/drawings.ts'

/** A story, and the index of one of its steps. */
interface StoryPosition {
  readonly story: Story
  readonly step: number
}

/** What a menu is about. */
export type MenuTarget =
  | { readonly type: 'node'; readonly id: string }
  | { readonly type: 'message'; readonly flight: LiveFlight }
  | { readonly type: 'partition' }

/** At 1× speed, in wall-clock ms: a typical message's flight, and the longest wait for a timer. */
const [flightMs, idleMsMax] = [900, 6000]
/** The time constant, in wall-clock ms, with which "Show me" skips to its next step. */
const skipMs = 400
const shrinkMsMax = 4000

/** By the type of an action on links: what to say if it leaves them as they were. */
const unchangedLinkRemarks: Partial<Record<Action['type'], string>> = {
  heal: 'No link was cut.',
  partition: 'Those links were cut already.',
  split: 'The network was split like this already.',
}

/** The playground's state, as signals around a mutable session. */
export class Playground {
  readonly playable: PlayableScenario
  readonly setup = signal<Setup>({ seed: '1' })
  /** The session's time. It changes with every frame. */
  readonly now = signal<Micros>(0)
  /** Changes whenever an event was handled or the run was replaced. */
  readonly revision = signal(0)
  readonly nodes = computed(() => (this.revision.value < 0 ? [] : this.session.run.listNodes()))
  readonly drawing = computed(() => findDrawing(this.nodes.value))
  readonly isPlaying = signal(true)
  readonly speed = signal(1)
  /** The step whose script is played, with the time at which each step up to it began. */
  private readonly progress = signal<
    (StoryPosition & { readonly starts: readonly Micros[] }) | null
  >(null)
  private readonly shownStep = computed(
    () => this.progress.value?.starts.findLastIndex((start) => start <= this.now.value) ?? 0,
  )
  /** The step that the current time belongs to. After a rewind, that may be an earlier one. */
  readonly story = computed(
    (): StoryPosition | null =>
      this.progress.value && { story: this.progress.value.story, step: this.shownStep.value },
  )
  readonly isStepDone = signal(true)
  /** The violation that stopped the clock. */
  readonly violation = signal<Violation | null>(null)
  /** The clock stands still while a menu is open. */
  readonly menu = signal<(MenuAnchor & { readonly target: MenuTarget }) | null>(null)
  readonly notice = signal<{ readonly text: string } | null>(null)
  /** Describes the work that blocks the page. */
  readonly busyText = signal<string | null>(null)
  /** The trace viewer, while it is shown instead of the cluster. */
  readonly viewer = signal<Viewer | null>(null)
  session: PlaySession
  /** The median delay of a message in µs, which sets the pace. */
  readonly latency: number

  constructor(playable: PlayableScenario) {
    this.playable = playable
    this.setup.value = this.completeSetup(this.setup.value)
    this.session = playable.start(this.setup.value)
    this.latency = playable.measureLatency()
  }

  /** Moves the clock on by what `elapsedMs` of wall-clock time show. */
  tick(elapsedMs: number): void {
    if (!this.isPlaying.value || this.menu.value || this.viewer.value) return
    this.update(() => {
      const shownMs = elapsedMs * this.speed.value
      let stride = (shownMs * this.latency) / flightMs
      const { run } = this.session
      if (run.listFlights().length === 0) {
        const timers = run.simulation.nodes.flatMap((node) => run.listTimers(node))
        const [next] = timers.sort((a, b) => a.left - b.left)
        const idleStride = (shownMs * (next?.after ?? 0)) / idleMsMax
        stride = Math.max(stride, Math.min(idleStride, run.nextTime - this.session.now))
      }
      const [wait] = this.session.script
      if (this.story.value?.story.plan && typeof wait === 'number')
        stride += Math.max(0, wait - this.latency) * Math.min(1, shownMs / skipMs)
      if (!this.session.advance(this.session.now + Math.ceil(stride))) this.isPlaying.value = false
    })
  }

  openMenu(target: MenuTarget, event: UIEvent): void {
    this.menu.value = { target, ...getMenuAnchor(event) }
  }

  /** @param refusal Why the action would have no effect, which is then only shown. */
  perform(action: Action, refusal?: string): void {
    this.menu.value = null
    if (refusal !== undefined) {
      this.notice.value = { text: refusal }
      return
    }
    const { session } = this
    this.update(() => {
      const { edits, now } = session
      const cuts = session.run.listCutLinks()
      session.perform(action)
      const remark = unchangedLinkRemarks[action.type]
      if (remark && equal(cuts, session.run.listCutLinks())) this.notice.value = { text: remark }
      // The captions of a story that only narrates a plan do not depend on any edits.
      if (
        !this.progress.value ||
        this.progress.value.story.plan ||
        !edits.some(({ at }) => at >= now)
      )
        return
      this.progress.value = null
      session.script = []
      this.notice.value = {
        text: 'The story has ended, because your action has replaced the later ones.',
      }
    })
    this.writeAddress()
  }

  togglePlaying(): void {
    this.isPlaying.value = !this.isPlaying.value
    if (this.isPlaying.value) this.menu.value = null
    this.violation.value = null
  }

  step(): void {
    this.isPlaying.value = false
    this.update(() => this.session.step())
  }

  /** Jumps to a time, or else to the previous event. A story goes on from there. */
  rewind(time?: Micros): void {
    this.isPlaying.value = false
    this.violation.value = null
    this.update(() => {
      // A step that is done ends at the same time again.
      if (this.story.value && this.session.script.length === 0) this.session.script = [0]
      if (time === undefined) this.session.stepBack()
      else this.session.seek(time)
    })
  }

  /**
   * Starts from time 0, or at a step of a story. The earlier steps are run again, so that a step
   * begins as its text says, whatever the user did or rewound in between.
   */
  restart(choices: Setup, position: StoryPosition | null): void {
    this.update(() => {
      const newSetup = this.completeSetup(choices, position?.story)
      const { session: started, starts } = this.playEarlierSteps(newSetup, position)
      started.script = position?.story.steps[position.step]?.script ?? []
      this.session = started
      this.setup.value = newSetup
      this.violation.value = null
      this.menu.value = null
      this.isPlaying.value = true
      // On a phone, the button that starts a story is below the picture.
      if (position?.step === 0) scrollTo(0, 0)
      this.progress.value = position && { ...position, starts }
      this.writeAddress()
    })
  }

  /** Plays a planted bug's shrunk failure. */
  showBug(bug: string): void {
    this.updateWithNotice('Preparing the steps…', () =>
      this.restart(this.setup.value, { story: this.playable.createBugStory(bug), step: 0 }),
    )
  }

  /** Finishes the story's step at once if it is unfinished, and otherwise plays the next. */
  continueStory(): void {
    const position = this.story.value
    if (position === null) return
    this.violation.value = null
    const isUnfinished =
      position.step === this.progress.value!.step && this.session.script.length > 0
    this.isPlaying.value = !isUnfinished
    if (isUnfinished) this.update(() => this.skipScript(this.session))
    else if (position.step + 1 < position.story.steps.length)
      this.restart(this.setup.value, { ...position, step: position.step + 1 })
    else {
      this.progress.value = null
      this.writeAddress()
    }
  }

  rewindStory(): void {
    const position = this.story.value
    if (position)
      this.restart(this.setup.value, { ...position, step: Math.max(0, position.step - 1) })
  }

  /** Opens the run so far in the trace viewer; a violation is shrunk and explained first. */
  showTrace(violation: Violation | null): void {
    this.updateWithNotice(violation ? 'Shrinking the failure…' : 'Recording the run…', () => {
      const deadline = performance.now() + shrinkMsMax
      const plan = this.session.getPlan(violation?.at)
      const stop = () => performance.now() > deadline
      const trace = this.playable.createTrace(this.session, plan, violation?.property ?? null, stop)
      this.writeAddress()
      this.viewer.value = new Viewer(trace)
    })
  }

  /** Lets a reload show the current moment. */
  writeAddress(): void {
    history.replaceState(null, '', this.getLink())
  }

  getLink(): string {
    const position = this.progress.value
    const fragment = encodeLink({
      setup: this.setup.value,
      edits: this.session.edits,
      time: this.session.now,
      ...(position && { story: this.getStoryProgress(position) }),
    })
    return `${location.href.replace(/#.*/, '')}#${fragment}`
  }

  /** Shows the moment that the page's URL holds, paused. */
  openLink(): void {
    if (location.hash.length < 2) return
    this.update(() => {
      const { setup: sharedSetup, edits, time, story } = decodeLink(location.hash.slice(1))
      const opened = this.playable.start(sharedSetup, edits)
      opened.seek(time)
      this.session = opened
      this.setup.value = sharedSetup
      this.progress.value = null
      if (story) this.resumeStory(story)
      this.menu.value = null
      this.isPlaying.value = false
      this.violation.value = this.session.violations.at(-1) ?? null
    }, 'This link is incomplete, or of another scenario or version. ')
  }

  private getStoryProgress({ story: { title }, step }: StoryPosition): StoryProgress {
    const { script } = this.session
    const [next] = script
    return {
      title,
      step,
      itemsLeft: script.length,
      ...(typeof next === 'number' && { waitLeft: next }),
    }
  }

  /** If the story no longer has the step, the link's run stays in free play. */
  private resumeStory({ title, step, itemsLeft, waitLeft }: StoryProgress): void {
    const story = this.playable.findStory(title, this.setup.value)
    const script = story?.steps[step]?.script
    if (!story || !script) return
    // The wait may be that of a rewind, which precedes the story's own items.
    const waits = waitLeft === undefined ? [] : [waitLeft]
    this.session.script = [...waits, ...script.slice(script.length - itemsLeft + waits.length)]
    const { starts } = this.playEarlierSteps(this.setup.value, { story, step })
    this.progress.value = { story, step, starts }
  }

  /** Runs a story up to a step. Also returns the time at which each step up to that one begins. */
  private playEarlierSteps(setup: Setup, position: StoryPosition | null) {
    const session = this.playable.start(setup)
    const starts = [session.now]
    for (const { script } of position?.story.steps.slice(0, position.step) ?? []) {
      session.script = script
      while (session.script.length > 0) this.skipScript(session)
      starts.push(session.now)
    }
    return { session, starts }
  }

  /** Replaces the plan and parameters of an earlier story or link. */
  private completeSetup({ plan: _, ...choices }: Setup, story?: Story): Setup {
    const parameters = this.playable.lecture?.parameters
    return {
      ...choices,
      ...(parameters && { parameters }),
      ...(story?.plan && { plan: story.plan }),
    }
  }

  /** Runs to the script's end or a violation. A bug or an action can make a goal unreachable. */
  private skipScript(session: PlaySession): void {
    const [next] = session.script
    const wait = typeof next === 'number' ? next : 0
    if (session.advance(session.now + wait + 200 * this.latency)) session.script = []
  }

  /** Lets the browser paint `text` before a change that may take seconds. */
  private updateWithNotice(text: string, change: () => void): void {
    if (this.busyText.value !== null) return
    this.isPlaying.value = false
    this.busyText.value = text
    requestAnimationFrame(() =>
      setTimeout(() => {
        this.update(change)
        this.busyText.value = null
      }),
    )
  }

  /** Changes the session and publishes the result. An error or a new violation stops the clock. */
  private update(change: () => void, errorPrefix = ''): void {
    const before = this.session
    const { run, violations } = this.session
    const { events } = run.simulation
    batch(() => {
      try {
        change()
      } catch (error) {
        this.notice.value = { text: `${errorPrefix}${(error as Error).message}` }
        this.isPlaying.value = false
      }
      const found = before.violations[violations.length]
      if (found && this.session === before) {
        this.violation.value = found
        this.isPlaying.value = false
      }
      this.now.value = this.session.now
      this.isStepDone.value = this.session.script.length === 0
      if (this.session.run === run && run.simulation.events === events) return
      this.revision.value++
      // The message may have arrived.
      if (this.menu.value?.target.type === 'message') this.menu.value = null
    })
  }
}
