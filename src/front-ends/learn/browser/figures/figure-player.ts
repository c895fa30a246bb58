import { batch, computed, signal } from '@preact/signals'
import type { Action } from '../../../../failures/recording/plan-edits.ts'
import type { PlaySession } from '../../../../failures/recording/play-session.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import { getMenuAnchor } from '../../../viewer/controls/menu-anchor.ts'
import type { LiveStage } from '../../../viewer/playground/live-stage.ts'
import type { MenuTarget } from '../../../viewer/playground/playground.ts'
import { findDrawing } from '../../../viewer/playground/protocols/drawings.ts'
import type { PlayableFigure } from '../../chapters/playable-figure.ts'

/** In wall-clock ms: a typical message's flight, and the longest that a step may take. */
const [flightMs, stepMsMax] = [1100, 9000]
/** The time constant, in wall-clock ms, with which a wait for a timer is skipped. */
const skipMs = 300

/** Plays a figure's steps until the reader acts. From then on, the run goes on without a script. */
export class FigurePlayer implements LiveStage {
  readonly figure: PlayableFigure
  readonly playable: LiveStage['playable']
  readonly latency: Micros
  session: PlaySession
  readonly now = signal<Micros>(0)
  /** Changes whenever an event was handled or the run was replaced. */
  private readonly revision = signal(0)
  readonly nodes = computed(() => (this.revision.value < 0 ? [] : this.session.run.listNodes()))
  readonly drawing = computed(() => findDrawing(this.nodes.value))
  readonly menu: LiveStage['menu'] = signal(null)
  /** The number of the step that is playing or was played last; 0 before the first. */
  readonly step = signal(0)
  readonly isPlaying = signal(false)
  /** Whether anything is left of the step or, after an action of the reader, of the run. */
  readonly canPlay = signal(false)
  /** Describes the reader's last action; `null` while the run follows the script. */
  readonly disturbance = signal<string | null>(null)
  readonly error = signal<string | null>(null)
  private stepDuration: Micros = 0

  constructor(figure: PlayableFigure) {
    this.figure = figure
    this.playable = figure.playable
    this.session = figure.start()
    this.latency = figure.playable.measureLatency()
  }

  /** Shows the end of a step, without the reader's actions. */
  showStep(step: number): void {
    this.update(() => {
      this.session = this.figure.start(step)
      this.step.value = step
      this.disturbance.value = null
      this.menu.value = null
    })
  }

  playStep(step: number): void {
    this.showStep(step)
    if (this.error.value || matchMedia('(prefers-reduced-motion: reduce)').matches) return
    this.update(() => {
      const end = this.session.now
      this.session = this.figure.start(step - 1)
      this.session.script = this.figure.options.steps[step - 1]!.script
      this.stepDuration = end - this.session.now
      this.isPlaying.value = true
    })
  }

  togglePlaying(): void {
    this.isPlaying.value = !this.isPlaying.value && this.canPlay.value
  }

  /** Moves the clock on by what `elapsedMs` of wall-clock time show. */
  tick(elapsedMs: number): void {
    if (!this.isPlaying.value || this.menu.value) return
    this.update(() => {
      // Actions and conditions that are due come first, because they decide whether the run is idle.
      if (!this.session.advance(this.session.now)) return
      const { run, now, script } = this.session
      const [wait] = script
      const idle = Math.min(run.nextTime - now, typeof wait === 'number' ? wait : Infinity)
      const pace = Math.max(
        this.latency / flightMs,
        this.stepDuration / stepMsMax,
        run.listFlights().length === 0 ? idle / skipMs : 0,
      )
      this.session.advance(Math.min(now + Math.ceil(elapsedMs * pace), this.figure.timeLimit - 1))
    })
  }

  openMenu(target: MenuTarget, event: UIEvent): void {
    this.menu.value = { target, ...getMenuAnchor(event) }
  }

  /** A fault leaves a paused figure paused, so that the reader can add another. */
  perform(action: Action): void {
    this.update(() => {
      this.menu.value = null
      this.session.perform(action)
      this.session.script = []
      this.stepDuration = 0
      this.disturbance.value = this.session.edits.at(-1)!.label
      if (action.type === 'fire' || action.type === 'request') this.isPlaying.value = true
    })
  }

  /** Changes the session and publishes the result. */
  private update(change: () => void): void {
    const before = this.session.run
    const { events } = before.simulation
    batch(() => {
      try {
        change()
        this.error.value = null
      } catch (error) {
        this.error.value = (error as Error).message
      }
      const { run, now, script } = this.session
      this.now.value = now
      this.canPlay.value =
        this.disturbance.value === null
          ? script.length > 0
          : run.nextTime < this.figure.timeLimit || run.listFlights().length > 0
      if (!this.canPlay.value || this.error.value) this.isPlaying.value = false
      if (run !== before || run.simulation.events !== events) this.revision.value++
    })
  }
}
