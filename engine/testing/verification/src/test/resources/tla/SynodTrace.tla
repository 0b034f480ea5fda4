----------------------------- MODULE SynodTrace -----------------------------
(***************************************************************************)
(* Checks that a recorded run of the real replica is a behaviour of Synod. *)
(*                                                                         *)
(* A run is a sequence of entries. Each entry shows a node after it ran:   *)
(* its memory, its durable records and the messages that it sent. Between  *)
(* two entries, the node may take any steps of Synod that do not go beyond *)
(* the next entry. The run is accepted if TLC reaches its end, which TLC   *)
(* reports as a violation of NotAccepted.                                  *)
(*                                                                         *)
(* The recording omits the roles, the received messages, and which records *)
(* are votes. TLC infers them.                                             *)
(***************************************************************************)
EXTENDS Synod, TLC, Behaviour

\* BehaviourModule generates the module Behaviour. It defines Trace (the entries), Requested
\* (the client values), TraceBallot and TraceConfigurations.

VARIABLE at     \* the index of the next entry to match

\* Overrides Fresh.
RequestedIn(b) == Requested

\* The next state does not go beyond entry e.
Toward(e) ==
    LET n == e.node IN
    /\ promised'[n] <= e.promised
    /\ chosen'[n] <= e.chosen
    /\ sealed'[n] <= e.sealed
    /\ disk'[n].promised <= e.durable
    \* Only a candidate's own promise may be missing from the recorded messages.
    /\ IF promises' = promises \/ role[n] = "CANDIDATE" THEN TRUE ELSE e.promises # {}
    \* A seal that is yet to come drops the records after its change.
    /\ \A i \in IF sealed'[n] = e.sealed THEN Instances ELSE 1 .. e.sealedAt :
         LET r == records'[n][i]
             d == disk'[n].records[i]
         IN
         /\ r.ballot <= e.records[i].ballot
         /\ r.ballot = e.records[i].ballot => r.value = e.records[i].value
         \* synced is the record's ballot if the record is durable, and 0 otherwise.
         /\ d.ballot <= IF e.synced[i] # 0 THEN e.synced[i] ELSE Higher(e.records[i].ballot - 1, 0)

\* The node's state matches entry e, and the specification has sent the entry's messages.
Reached(e) ==
    LET n == e.node IN
    /\ promised[n] = e.promised
    /\ chosen[n] = e.chosen
    /\ sealed[n] = e.sealed
    /\ disk[n].promised = e.durable
    /\ \A i \in Instances :
         /\ records[n][i].ballot = e.records[i].ballot
         /\ records[n][i].value = e.records[i].value
         /\ e.synced[i] # 0 => disk[n].records[i].ballot = e.synced[i]
    /\ \A b \in e.prepares : Prepared(b)
    /\ \A p \in e.promises :
         [from |-> n, ballot |-> p.ballot, held |-> p.held, faulty |-> {}, votes |-> p.votes]
            \in promises
    /\ \A a \in e.accepts :
         /\ base[a.ballot] = a.base
         /\ [ballot |-> a.ballot, instance |-> a.instance, value |-> a.value] \in proposed
    /\ \A a \in e.accepted : accepted[a.ballot][n] >= a.through
    /\ \A a \in e.heartbeats : base[a.ballot] = a.base
    /\ \A a \in e.announced : announced[a.ballot] >= a.through
    /\ \A k \in e.learns : k \in known

Follow ==
    /\ at <= Len(Trace)
    /\ \E e \in {Trace[at]} :
         \/ Reached(e) /\ at' = at + 1 /\ UNCHANGED vars /\ PrintT(<<"reached", at>>)
         \/ life[e.node] < e.lives /\ Crash(e.node) /\ Toward(e) /\ UNCHANGED at
         \/ life[e.node] = e.lives /\ Step(e.node) /\ Toward(e) /\ UNCHANGED at

Run == Init /\ at = 1 /\ [][Follow]_<<vars, at>>

NotAccepted == at <= Len(Trace)
=============================================================================
