----------------------------- MODULE SynodModel -----------------------------
(***************************************************************************)
(* Reduces Synod to a model that TLC can check exhaustively:               *)
(*                                                                         *)
(* - A message is sent as soon as it can be. This removes no behaviour,    *)
(*   because it may still be read later or never, and it avoids the states *)
(*   in which it is not sent yet. A promise for a ballot that already has  *)
(*   a leader would never be read, and is omitted.                         *)
(* - Only a node in Frail may crash. The other nodes sync at once, because *)
(*   the time of their fsync affects only their messages. Each choice of   *)
(*   Frail is checked in a separate run.                                   *)
(* - A model that starts in Led already has a leader for the first ballot. *)
(*   That leader found no votes, and promising the lowest ballot forbids   *)
(*   nothing.                                                              *)
(* - Only a node in Learners learns chosen values; the others lag. This is *)
(*   a bound of the model, like the number of instances.                   *)
(* - Only a node in Forgetful may lose acknowledged votes.                 *)
(* - Only a node in Fragile may lose a record of its chosen prefix.        *)
(* - Only a node in Voters receives Accepts. A leader always votes.        *)
(* - Nodes learn only through the instance LastLearned.                    *)
(* - The leader of a ballot in Changers is asked for a change in instance  *)
(*   ChangeAt or the first one after it that is free. The other leaders    *)
(*   are asked only for commands. In a model with changes, a leader        *)
(*   proposes as soon as it can, and a node takes part only in the         *)
(*   election of its configuration's first ballot that has no leader.      *)
(***************************************************************************)
EXTENDS Synod

CONSTANTS Frail, Forgetful, Fragile, Voters, Learners, LastLearned, Changers, ChangeAt

\* Overrides Requests.
BoundedRequests(b) ==
    IF b \in Changers /\ Stops(b) = {} /\ Next(b) >= ChangeAt THEN Changes(b) ELSE Fresh(b)

MayCrash(n) == n \in Frail /\ Sum(life, Nodes) < MaxCrashes

Send(n) ==
    \/ promised[n] # NoBallot /\ base[promised[n]] = 0 /\ Promise(n)
    \/ SealAfterRepair(n)
    \/ Count(n)
    \/ Changers # {} /\ Propose(n)
    \/ ~MayCrash(n) /\ Persist(n)
    \/ Unsynced(n)

Elections ==
    IF Changers = {} THEN Ballots
    ELSE {b \in Ballots : base[b] = 0 /\ \A a \in 1 .. (b - 1) : Number[a] = Number[b] => base[a] # 0}

Run(n) ==
    \/ \E b \in Elections : Campaign(n, b)
    \/ \E b \in Elections : HearPrepare(n, b)
    \/ Lead(n)
    \/ Propose(n)
    \/ n \in Voters /\ \E p \in proposed : Vote(n, p)
    \/ /\ n \in Learners
       /\ (\E b \in Ballots : TrustOwnRecords(n, b)) \/ (\E k \in known : Learn(n, k))
       /\ chosen'[n] <= LastLearned
    \/ MayCrash(n) /\ (Persist(n) \/ Crash(n))
    \/ n \in Forgetful /\ Sum(life, Nodes) < MaxCrashes /\ LoseVotes(n)
    \/ n \in Fragile /\ Sum(life, Nodes) < MaxCrashes /\ LoseRecord(n)
    \/ Repair(n)
    \/ Recover(n)

ModelAct ==
    LET senders == {n \in Nodes : ENABLED Send(n)} IN
    IF senders # {} THEN Send(Min(senders)) ELSE \E n \in Nodes : Run(n)

First == Min({b \in Ballots : Number[b] = 1})

Led ==
    /\ promised  = [n \in Nodes |-> First]
    /\ records   = [n \in Nodes |-> [i \in Instances |-> NoRecord]]
    /\ chosen    = [n \in Nodes |-> 0]
    /\ role      = [n \in Nodes |-> IF n = Owner[First] THEN "LEADER" ELSE "FOLLOWER"]
    /\ disk      = [n \in Nodes |->
                      [promised |-> First, records |-> [i \in Instances |-> NoRecord], chosen |-> 0]]
    /\ sealed    = [n \in Nodes |-> 1]
    /\ recovering = [n \in Nodes |-> FALSE]
    /\ holes     = [n \in Nodes |-> [i \in Instances |-> 0]]
    /\ life      = [n \in Nodes |-> 0]
    /\ prepares  = {<<First, 0>>}
    /\ promises  = {}
    /\ base      = [b \in Ballots |-> IF b = First THEN 1 ELSE 0]
    /\ led       = [b \in Ballots |-> 1]
    /\ plan      = [b \in Ballots |-> IF b = First THEN [i \in Instances |-> FREE] ELSE <<>>]
    /\ proposed  = {}
    /\ accepted  = [b \in Ballots |-> [n \in Nodes |-> 0]]
    /\ announced = [b \in Ballots |-> 0]
    /\ known     = {}
    /\ cast      = {}

FromTheStart == Init /\ [][ModelAct]_vars
FromALeader  == Led /\ [][ModelAct]_vars

\* The ballots of the checked models, each as <<configuration number, owner>>.
TwoBallots    == << <<1, 1>>, <<1, 2>> >>
ThreeBallots  == << <<1, 1>>, <<1, 2>>, <<1, 1>> >>
TwoThenOne    == << <<1, 1>>, <<1, 2>>, <<2, 3>> >>
OneThenOne    == << <<1, 1>>, <<2, 3>> >>
OneThenTwo    == << <<1, 1>>, <<2, 2>>, <<2, 3>> >>
OrderedByRound == << <<2, 3>>, <<1, 1>>, <<1, 2>> >>

Majority(number, servers) ==
    LET quorum == Cardinality(servers) \div 2 + 1 IN
    [number |-> number, servers |-> servers, quorum1 |-> quorum, quorum2 |-> quorum]

\* The configurations of the checked models.
Fixed  == <<Majority(1, {1, 2, 3})>>
Shrink == <<Majority(1, {1, 2, 3}), Majority(2, {3})>>
Move   == <<Majority(1, {1, 2}), Majority(2, {3})>>
Grow   == <<Majority(1, {1}), [number |-> 2, servers |-> {2, 3}, quorum1 |-> 1, quorum2 |-> 2]>>
=============================================================================
