//! Carries a request and its reply through the faults, and logs both at both ends.

use crate::messages::{Body, Supported};
use crate::network::Node;
use openraft::errors::NetworkError;
use raft_trace::{Content, Faults, Message, Trip, chaos::Transit};
use std::{future::Future, io, sync::Arc, time::Duration};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

/// openraft retries at once. If a failure took no time, Tokio's paused clock would never advance.
const TIME_TO_FAIL: Duration = Duration::from_millis(10);

/// One message of a call. It has no body if a trace has no place for it.
struct Letter {
    id: u64,
    from: usize,
    to: usize,
    body: Option<Body>,
}

/// How one copy of a message travels.
enum Way {
    /// As a chaos test plans it, whose waits take so long. A lost message has no transit.
    Planned(Option<Transit>, Duration),
    /// As `start_faults` has chosen it.
    Timed(Trip),
}

pub(crate) fn report_loss<C: Supported>() -> NetworkError<C> {
    NetworkError::new(&io::Error::other("Lockstep's network gave no reply"))
}

impl<C: Supported> Node<C> {
    /// Sends a request, and gives the first reply that comes back in time.
    /// Each of `deliveries` makes the real call. The second one is used if the network repeats the request.
    pub(crate) async fn call<Reply, Error, Delivery>(
        &self,
        to: usize,
        body: Option<Body>,
        deliveries: Vec<Delivery>,
    ) -> Result<Reply, Error>
    where
        Reply: Send + 'static,
        Error: From<NetworkError<C>> + Send + 'static,
        Delivery: Future<Output = Result<(Reply, Option<Body>), Error>> + Send + 'static,
    {
        if let Some(Body { term, content: Content::AppendEntriesRequest { .. }, .. }) = &body {
            self.ask_faults(|faults, _| faults.note_leader(self.server, *term));
        }
        let request = Arc::new(Letter { id: self.take_id(), from: self.server, to, body });
        self.log_or_fail(&request).await?;
        let ways = self.choose_ways(&request);
        let time_limit = self.choose_time_limit(request.id, &ways[0]);
        let (sender, mut outcomes) = mpsc::channel(ways.len());
        for (delivery, way) in deliveries.into_iter().zip(ways) {
            let (node, request, sender) = (self.clone(), request.clone(), sender.clone());
            // In a task of its own, a request still arrives after its caller has given up.
            tokio::spawn(async move { sender.send(node.make_round_trip(&request, way, delivery).await).await.is_ok() });
        }
        drop(sender);
        let first_reply = async {
            let mut failure = report_loss().into();
            while let Some(outcome) = outcomes.recv().await {
                match outcome {
                    Ok(reply) => return Ok(reply),
                    Err(error) => failure = error,
                }
            }
            Err(failure)
        };
        let (reply, letter) = match time_limit {
            Some(limit) => timeout(limit, first_reply).await.map_err(|_| report_loss())??,
            None => first_reply.await?,
        };
        self.log_or_fail(&letter).await?;
        Ok(reply)
    }

    async fn make_round_trip<Reply, Error: From<NetworkError<C>>>(
        &self,
        request: &Letter,
        way: Way,
        delivery: impl Future<Output = Result<(Reply, Option<Body>), Error>>,
    ) -> Result<(Reply, Letter), Error> {
        travel(way).await?;
        let receiver = self.find_peer(request.to);
        receiver.log_or_fail(request).await?;
        let (reply, body) = delivery.await?;
        let letter = Letter { id: request.id, from: request.to, to: request.from, body };
        // If the peer has restarted meanwhile, either incarnation may have replied. Then the reply is lost.
        receiver.log_or_fail(&letter).await?;
        travel(self.choose_ways(&letter).remove(0)).await?;
        Ok((reply, letter))
    }

    /// The way of each copy of a message. A lost message has one too.
    fn choose_ways(&self, letter: &Letter) -> Vec<Way> {
        let Some((run, wait)) = &self.shared.chaos else {
            let choose = || Way::Timed(self.ask_faults(|faults, now| faults.choose_trip(letter.from, letter.to, now)));
            let mut ways = vec![choose()];
            ways.extend(self.ask_faults(|faults, _| faults.should_repeat()).then(choose));
            return ways;
        };
        let mut transits = run.transits(&self.shared.names[letter.from], &self.shared.names[letter.to]).into_iter();
        let mut ways = vec![Way::Planned(transits.next(), *wait)];
        ways.extend(transits.map(|transit| Way::Planned(Some(transit), *wait)));
        ways
    }

    /// When the caller gives up. Two of three callers do that if their request is late, and the others get a late reply.
    fn choose_time_limit(&self, id: u64, way: &Way) -> Option<Duration> {
        let limit = match way {
            Way::Planned(Some(transit), wait) if !transit.has_arrived() => Some(*wait * 5),
            Way::Planned(..) => None,
            Way::Timed(_) => self.ask_faults(|faults, _| faults.choose_timeout()),
        };
        limit.filter(|_| id % 3 != 0)
    }

    /// Logs that this server sends or receives a message. It fails if this incarnation has ended or crashed.
    async fn log_or_fail(&self, letter: &Letter) -> Result<(), NetworkError<C>> {
        let may_pass = self.log(|trace, name| {
            let Some(body) = &letter.body else { return Ok(true) };
            let [from, to] = [letter.from, letter.to].map(|server| self.shared.names[server].clone());
            let message = Message { from, to, term: body.term, content: body.content.clone() };
            let mut message = message.with_id(letter.id);
            if body.is_pre_vote {
                message = message.pre_vote();
            }
            for (position, sets) in &body.changes {
                message = message.with_voter_sets(*position, &borrow_names(sets));
            }
            if let Some(sets) = &body.snapshot_voters {
                message = message.with_snapshot_voters(&borrow_names(sets));
            }
            if letter.from == self.server { trace.sent(name, message) } else { trace.received(name, message) }
        });
        if !may_pass {
            sleep(TIME_TO_FAIL).await;
            return Err(report_loss());
        }
        Ok(())
    }

    fn take_id(&self) -> u64 {
        let mut state = self.shared.lock();
        state.calls += 1;
        state.calls
    }

    /// Gives the default while there are no faults.
    fn ask_faults<T: Default>(&self, ask: impl FnOnce(&mut Faults, Duration) -> T) -> T {
        self.shared.lock().faults.as_mut().map(|(faults, start)| ask(faults, start.elapsed())).unwrap_or_default()
    }
}

/// Each copy has a task of its own, so no step waits for it.
async fn travel<C: Supported>(way: Way) -> Result<(), NetworkError<C>> {
    let has_arrived = match way {
        Way::Timed(trip) => {
            sleep(trip.delay).await;
            !trip.is_lost
        }
        Way::Planned(None, wait) => {
            sleep(wait).await;
            false
        }
        Way::Planned(Some(mut transit), wait) => {
            while transit.is_pending() {
                sleep(wait).await;
            }
            transit.has_arrived()
        }
    };
    has_arrived.then_some(()).ok_or_else(report_loss)
}

fn borrow_names(sets: &[Vec<String>]) -> Vec<Vec<&str>> {
    sets.iter().map(|set| set.iter().map(String::as_str).collect()).collect()
}
