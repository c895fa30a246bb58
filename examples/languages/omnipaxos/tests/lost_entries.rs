//! Shows the loss of decided entries without lightcone, on the library's own storage.

use omnipaxos::storage::{Entry, Snapshot};
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig, util::LogEntry};
use omnipaxos_storage::memory_storage::MemoryStorage;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Append<const SNAPSHOTS: bool>(char);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Text(String);

impl<const S: bool> Entry for Append<S> {
    type Snapshot = Text;
}

impl<const S: bool> Snapshot<Append<S>> for Text {
    fn create(entries: &[Append<S>]) -> Self {
        Text(entries.iter().map(|entry| entry.0).collect())
    }

    fn merge(&mut self, delta: Self) {
        self.0.push_str(&delta.0)
    }

    fn use_snapshots() -> bool {
        S
    }
}

type Server<const S: bool> = OmniPaxos<Append<S>, MemoryStorage<Append<S>>>;

fn create_server<const S: bool>(pid: u64) -> Server<S> {
    let cluster = ClusterConfig {
        configuration_id: 1,
        nodes: vec![1, 2, 3],
        ..Default::default()
    };
    let config = ServerConfig {
        pid,
        election_tick_timeout: 10,
        ..Default::default()
    };
    cluster
        .build_for_server(config, MemoryStorage::default())
        .unwrap()
}

/// Lets time pass. Messages arrive once and in order, except those of isolated servers.
fn run<const S: bool>(servers: &mut [Server<S>], isolated: &[u64]) {
    for _ in 0..300 {
        let mut messages = vec![];
        for server in servers.iter_mut() {
            server.tick();
            server.take_outgoing_messages(&mut messages);
        }
        for message in messages {
            let (from, to) = (message.get_sender(), message.get_receiver());
            if !isolated.contains(&from) && !isolated.contains(&to) {
                servers[to as usize - 1].handle_incoming(message);
            }
        }
    }
}

fn read<const S: bool>(server: Server<S>) -> String {
    let entries = server.read_decided_suffix(0).unwrap().into_iter();
    entries
        .map(|entry| match entry {
            LogEntry::Decided(entry) => entry.0.to_string(),
            LogEntry::Snapshotted(prefix) => prefix.snapshot.0,
            other => panic!("expected a decided entry, got {other:?}"),
        })
        .collect()
}

/// Server 1 misses the second of three entries. Returns what each server has decided in the end.
fn catch_up<const S: bool>() -> [String; 3] {
    let mut servers = [1, 2, 3].map(create_server::<S>);
    run(&mut servers, &[]);
    servers[2].append(Append('a')).unwrap();
    run(&mut servers, &[]);
    servers[2].append(Append('b')).unwrap();
    run(&mut servers, &[1]);
    servers[0].reconnected(3);
    servers[2].append(Append('c')).unwrap();
    run(&mut servers, &[]);
    servers.map(read)
}

#[test]
fn a_follower_catches_up_without_snapshots() {
    assert_eq!(catch_up::<false>(), ["abc", "abc", "abc"]);
}

#[test]
fn a_follower_loses_a_decided_entry_with_snapshots() {
    assert_eq!(catch_up::<true>(), ["bc", "abc", "abc"]);
}
