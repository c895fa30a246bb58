//! Raft's election and heartbeats among five servers, as in `lightcone/election.mjs`: `<seeds> <events per seed>`.
//! Prints how many events were handled.
use madsim::rand::{thread_rng, Rng};
use madsim::time::{self, Instant};
use madsim::{net::Endpoint, runtime::Runtime, Config};
use peers::argument;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::{net::SocketAddr, sync::Arc, time::Duration};

#[derive(Clone, Copy)]
enum Message {
    RequestVote,
    Vote,
    Heartbeat,
    Heard,
}

fn address(index: u8) -> SocketAddr {
    ([10, 0, 0, index + 1], 1).into()
}

fn election_deadline() -> Instant {
    Instant::now() + Duration::from_micros(thread_rng().gen_range(150_000..=300_000))
}

async fn serve(index: u8, events: Arc<AtomicUsize>, most: usize) {
    let socket = Endpoint::bind(address(index)).await.unwrap();
    let (mut term, mut voted, mut votes) = (0u32, false, 0);
    let mut deadline = election_deadline();
    loop {
        let patience = deadline.saturating_duration_since(Instant::now());
        let event = time::timeout(patience, socket.recv_from_raw(0)).await;
        if events.load(Relaxed) == most {
            return;
        }
        events.fetch_add(1, Relaxed);
        let Ok(Ok((payload, from))) = event else {
            let message = if votes >= 3 {
                deadline = Instant::now() + Duration::from_millis(50);
                Message::Heartbeat
            } else {
                (term, voted, votes) = (term + 1, true, 1);
                deadline = election_deadline();
                Message::RequestVote
            };
            for other in (0..5).filter(|&other| other != index) {
                socket.send_to_raw(address(other), 0, Box::new((message, term))).await.unwrap();
            }
            continue;
        };
        let (message, of) = *payload.downcast::<(Message, u32)>().unwrap();
        if of > term {
            (term, voted, votes) = (of, false, 0);
        }
        let answer = match message {
            _ if of < term => continue,
            Message::RequestVote if !voted => Message::Vote,
            Message::Heartbeat => Message::Heard,
            Message::Vote => {
                votes += 1;
                if votes == 3 {
                    deadline = Instant::now();
                }
                continue;
            }
            _ => continue,
        };
        voted = true;
        deadline = election_deadline();
        socket.send_to_raw(from, 0, Box::new((answer, term))).await.unwrap();
    }
}

fn main() {
    let (seeds, most) = (argument(1), argument(2));
    let mut all = 0;
    for seed in 1..=seeds {
        let mut config = Config::default();
        config.net.packet_loss_rate = 0.1;
        let runtime = Runtime::with_seed_and_config(seed as u64, config);
        let events = Arc::new(AtomicUsize::new(0));
        let servers: Vec<_> = (0..5)
            .map(|index| {
                let node = runtime.create_node().ip(address(index).ip()).build();
                node.spawn(serve(index, events.clone(), most))
            })
            .collect();
        runtime.block_on(async {
            for server in servers {
                server.await.unwrap();
            }
        });
        all += events.load(Relaxed);
    }
    println!("{all}");
}
