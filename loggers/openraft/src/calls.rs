//! Carries a request and its reply through the faults, and logs both at both ends.

use crate::messages::{Body, Supported};
use crate::network::Node;
use openraft::errors::NetworkError;
use raft_trace::{Content, Faults, Message, Trip};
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
        let copies = if self.ask_faults(|faults, _| faults.should_repeat()) { 2 } else { 1 };
        let trips = self.direct_trips(&request).unwrap_or(vec![None; copies]);
        let time_limit = self.choose_time_limit(request.id, trips[0]);
        let (sender, mut outcomes) = mpsc::channel(trips.len());
        for (delivery, trip) in deliveries.into_iter().zip(trips) {
            let (node, request, sender) = (self.clone(), request.clone(), sender.clone());
            // In a task of its own, a request still arrives after its caller has given up.
            tokio::spawn(
                async move { sender.send(node.make_round_trip(&request, trip, delivery).await).await.is_ok() },
            );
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
        trip: Option<Trip>,
        delivery: impl Future<Output = Result<(Reply, Option<Body>), Error>>,
    ) -> Result<(Reply, Letter), Error> {
        self.travel(request, trip).await?;
        let receiver = self.find_peer(request.to);
        receiver.log_or_fail(request).await?;
        let (reply, body) = delivery.await?;
        let letter = Letter { id: request.id, from: request.to, to: request.from, body };
        // If the peer has restarted meanwhile, either incarnation may have replied. Then the reply is lost.
        receiver.log_or_fail(&letter).await?;
        self.travel(&letter, self.direct_trips(&letter).and_then(|trips| trips[0])).await?;
        Ok((reply, letter))
    }

    /// In a chaos test: the trip of each copy of a message. A lost message has one too.
    fn direct_trips(&self, letter: &Letter) -> Option<Vec<Option<Trip>>> {
        let (run, wait) = self.shared.chaos.as_ref()?;
        let delays = run.choose_delays(&self.shared.names[letter.from], &self.shared.names[letter.to]);
        if delays.is_empty() {
            return Some(vec![Some(Trip { delay: *wait, is_lost: true })]);
        }
        Some(delays.into_iter().map(|waits| Some(Trip { delay: *wait * waits, is_lost: false })).collect())
    }

    /// When the caller gives up. In a chaos test, two of three callers do that if their request is late.
    fn choose_time_limit(&self, id: u64, trip: Option<Trip>) -> Option<Duration> {
        match (&self.shared.chaos, trip) {
            (Some((_, wait)), Some(trip)) => (!trip.delay.is_zero() && id % 3 != 0).then_some(*wait * 5),
            _ => self.ask_faults(|faults, _| faults.choose_timeout()),
        }
    }

    /// Without a trip from a chaos test, the network's own faults choose one.
    async fn travel(&self, letter: &Letter, trip: Option<Trip>) -> Result<(), NetworkError<C>> {
        let trip =
            trip.unwrap_or_else(|| self.ask_faults(|faults, now| faults.choose_trip(letter.from, letter.to, now)));
        sleep(trip.delay).await;
        if trip.is_lost {
            return Err(report_loss());
        }
        Ok(())
    }

    /// Logs that this server sends or receives a message. It fails if this incarnation has ended.
    async fn log_or_fail(&self, letter: &Letter) -> Result<(), NetworkError<C>> {
        let mut has_crashed = false;
        let is_running = self.log(|trace, name| {
            let Some(body) = &letter.body else { return Ok(true) };
            if let Some((run, _)) = self.shared.chaos.as_ref().filter(|_| letter.from == self.server) {
                let is_append = matches!(body.content, Content::AppendEntriesRequest { .. });
                has_crashed = !run.may_send(name, if body.is_pre_vote { 0 } else { body.term }, is_append);
                if has_crashed {
                    return Ok(false);
                }
            }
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
            if letter.from == self.server {
                trace.sent(name, message)
            } else {
                trace.received(name, message)
            }
        });
        if !is_running || has_crashed {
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

fn borrow_names(sets: &[Vec<String>]) -> Vec<Vec<&str>> {
    sets.iter().map(|set| set.iter().map(String::as_str).collect()).collect()
}
