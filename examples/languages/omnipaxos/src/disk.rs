//! The library's storage, on lightcone's disk.

use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{Entry, Snapshot, StopSign, Storage, StorageOp, StorageResult};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Map, Value, json};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};

/// Global, because the library reads it through a function without arguments.
pub static USES_SNAPSHOTS: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request(pub Value);

impl Entry for Request {
    type Snapshot = Prefix;
}

/// A snapshot that keeps the requests themselves, since the library merges partial snapshots.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Prefix(pub Vec<Request>);

impl Snapshot<Request> for Prefix {
    fn create(entries: &[Request]) -> Self {
        Prefix(entries.to_vec())
    }

    fn merge(&mut self, delta: Self) {
        self.0.extend(delta.0)
    }

    fn use_snapshots() -> bool {
        USES_SNAPSHOTS.load(Ordering::Relaxed)
    }
}

/// The writes of the current step. They are shared, because the library owns its storage.
pub type Writes = Rc<RefCell<Map<String, Value>>>;

pub struct Disk {
    pub values: Value,
    pub writes: Writes,
}

impl Disk {
    fn set(&mut self, key: &str, value: impl Serialize) -> StorageResult<()> {
        self.values[key] = json!(value);
        self.writes.borrow_mut().insert(key.into(), json!(value));
        Ok(())
    }

    fn get<T: DeserializeOwned>(&self, key: &str) -> StorageResult<T> {
        Ok(serde_json::from_value(self.values[key].clone())?)
    }

    fn number(&self, key: &str) -> usize {
        self.values[key].as_u64().unwrap_or(0) as usize
    }
}

impl Storage<Request> for Disk {
    fn write_atomically(&mut self, operations: Vec<StorageOp<Request>>) -> StorageResult<()> {
        operations
            .into_iter()
            .try_for_each(|operation| match operation {
                StorageOp::AppendEntry(entry) => self.append_entry(entry),
                StorageOp::AppendEntries(entries) => self.append_entries(entries),
                StorageOp::AppendOnPrefix(from, entries) => self.append_on_prefix(from, entries),
                StorageOp::SetPromise(ballot) => self.set_promise(ballot),
                StorageOp::SetDecidedIndex(index) => self.set_decided_idx(index),
                StorageOp::SetAcceptedRound(ballot) => self.set_accepted_round(ballot),
                StorageOp::SetCompactedIdx(index) => self.set_compacted_idx(index),
                StorageOp::Trim(index) => self.trim(index),
                StorageOp::SetStopsign(sign) => self.set_stopsign(sign),
                StorageOp::SetSnapshot(snapshot) => self.set_snapshot(snapshot),
            })
    }

    fn append_entry(&mut self, entry: Request) -> StorageResult<()> {
        self.append_entries(vec![entry])
    }

    fn append_entries(&mut self, entries: Vec<Request>) -> StorageResult<()> {
        self.append_on_prefix(self.number("length"), entries)
    }

    fn append_on_prefix(&mut self, from: usize, entries: Vec<Request>) -> StorageResult<()> {
        let mut length = from.min(self.number("length"));
        for entry in entries {
            length += 1;
            self.set(&format!("entry{length}"), entry)?;
        }
        self.set("length", length)
    }

    fn get_entries(&self, from: usize, to: usize) -> StorageResult<Vec<Request>> {
        if to > self.number("length") || from < self.number("compacted") {
            return Ok(vec![]);
        }
        Ok((from + 1..=to)
            .map(|index| Request(self.values[format!("entry{index}")].clone()))
            .collect())
    }

    fn get_suffix(&self, from: usize) -> StorageResult<Vec<Request>> {
        self.get_entries(from, self.number("length"))
    }

    fn get_log_len(&self) -> StorageResult<usize> {
        Ok(self.number("length") - self.number("compacted"))
    }

    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.set("promise", ballot)
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        self.get("promise")
    }

    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.set("accepted", ballot)
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        self.get("accepted")
    }

    fn set_decided_idx(&mut self, index: usize) -> StorageResult<()> {
        self.set("decided", index)
    }

    fn get_decided_idx(&self) -> StorageResult<usize> {
        Ok(self.number("decided"))
    }

    fn set_stopsign(&mut self, sign: Option<StopSign>) -> StorageResult<()> {
        self.set("stopSign", sign)
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        self.get("stopSign")
    }

    fn trim(&mut self, index: usize) -> StorageResult<()> {
        self.set("length", index.max(self.number("length")))
    }

    fn set_compacted_idx(&mut self, index: usize) -> StorageResult<()> {
        self.set("compacted", index)
    }

    fn get_compacted_idx(&self) -> StorageResult<usize> {
        Ok(self.number("compacted"))
    }

    fn set_snapshot(&mut self, snapshot: Option<Prefix>) -> StorageResult<()> {
        self.set("snapshot", snapshot)
    }

    fn get_snapshot(&self) -> StorageResult<Option<Prefix>> {
        self.get("snapshot")
    }
}
