//! The model of `spin/two-phase-commit.pml`, depth-first in one thread: `<managers>`. Prints how many states it has.
use peers::argument;
use stateright::{Checker, Model, Property};

/// Bit sets of resource managers. A manager in none of the first three sets is working.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq)]
struct State {
    sent: u16,
    committed: u16,
    aborted: u16,
    counted: u16,
    commits: Option<bool>,
}

struct Commit(usize);

impl Model for Commit {
    type State = State;
    type Action = State;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, &state: &State, next: &mut Vec<State>) {
        let State { sent, committed, aborted, counted, commits } = state;
        for one in (0..self.0).map(|index| 1 << index) {
            if (sent | committed | aborted) & one == 0 {
                next.push(State { sent: sent | one, ..state });
                next.push(State { aborted: aborted | one, ..state });
            }
            next.push(match commits {
                Some(true) => State { committed: committed | one, ..state },
                Some(false) => State { aborted: aborted | one, ..state },
                None => State { counted: counted | (sent & one), ..state },
            });
        }
        if commits.is_none() {
            next.push(State { commits: Some(false), ..state });
            if counted.count_ones() as usize == self.0 {
                next.push(State { commits: Some(true), ..state });
            }
        }
    }

    fn next_state(&self, state: &State, next: State) -> Option<State> {
        (next != *state).then_some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::<Self>::always("consistent", |_, state| state.committed == 0 || state.aborted == 0)]
    }
}

fn main() {
    let checker = Commit(argument(1)).checker().spawn_dfs().join();
    checker.assert_properties();
    println!("{}", checker.unique_state_count());
}
