------------------------------- MODULE Synod -------------------------------
(***************************************************************************)
(* Multi-Paxos as Synod implements it: one phase 1 for all instances,      *)
(* cumulative acknowledgements, a watermark that announces the chosen      *)
(* prefix, catch-up by fetching, disks that lose records, and              *)
(* configuration changes that stop the configuration which chooses them.   *)
(*                                                                         *)
(* A configuration's servers are proposers (if they own a ballot),         *)
(* acceptors and learners. Every other node is an observer, which stores   *)
(* and learns values. A sent message stays in the network forever. It may  *)
(* be read late, twice or never, which models delay, reordering,           *)
(* duplication and loss. A node that is down simply takes no steps. There  *)
(* is no time, and a node may campaign at any moment. The results          *)
(* therefore do not depend on timeouts, pre-votes or heartbeat intervals.  *)
(***************************************************************************)
EXTENDS Integers, FiniteSets, Sequences

CONSTANTS
    Nodes,          \* ids of the nodes
    Ballot,         \* Ballot[b]: <<its configuration's number, the node that proposes in it>>
    Configurations, \* a sequence of [number, servers, quorum1, quorum2]; the first is the origin
    LastInstance,   \* instances are 1 .. LastInstance
    MaxCrashes,     \* the maximum number of crashes of all nodes together
    Broken          \* the rule that is left out, or "none"

Ballots   == DOMAIN Ballot
Instances == 1 .. LastInstance

\* A value is a sequence of commands. The empty sequence is a no-op.
NoOp == <<>>

\* A change is a value that names the next configuration by its index in Configurations.
\* Rival changes name different configurations with the same number.
Change(c)   == <<"change", c>>
IsChange(v) == v # NoOp /\ v[1] = "change"

\* The absence of a ballot and of a record.
NoBallot == 0
NoRecord == [ballot |-> NoBallot, value |-> NoOp, kind |-> "none"]

Owner  == [b \in Ballots |-> Ballot[b][2]]
Number == [b \in Ballots \union {NoBallot} |-> IF b = NoBallot THEN 0 ELSE Ballot[b][1]]

\* Quorums intersect within a configuration. Nothing is assumed about two configurations.
ASSUME \A c \in DOMAIN Configurations :
    Configurations[c].quorum1 + Configurations[c].quorum2 > Cardinality(Configurations[c].servers)

\* Every ballot of a configuration is above all ballots of the earlier ones.
ASSUME Broken = "rounds only" \/ \A a, b \in Ballots : Number[a] < Number[b] => a < b

-----------------------------------------------------------------------------
(***************************************************************************)
(* Each node's memory and disk.                                            *)
(***************************************************************************)
VARIABLES
    promised,   \* promised[n]: highest ballot that n promised, voted in or campaigned in
    records,    \* records[n][i]: newest record of an instance, a vote or a learned value
    chosen,     \* chosen[n]: n holds the chosen values up to this instance
    role,       \* role[n]: FOLLOWER, or CANDIDATE or LEADER in ballot promised[n]
    disk,       \* disk[n]: the state that survives a crash: promised, records and chosen
    sealed,     \* sealed[n]: n's effective configuration; it survives every crash
    recovering, \* recovering[n]: n may have lost votes that it acknowledged
    holes,      \* holes[n][i]: 0, or the number of n's configuration when record i became corrupt
    life        \* life[n]: how often n has crashed

(***************************************************************************)
(* The messages that have been sent.                                       *)
(***************************************************************************)
VARIABLES
    prepares,   \* <<ballot, crash count of its owner>>
    promises,   \* [from, ballot, held, votes]: an acceptor's promise and its votes
    base,       \* base[b]: first instance that b's leader proposes; 0: b has no leader
    led,        \* led[b]: the configuration in which b's leader was elected
    plan,       \* plan[b][i]: the ballot of the vote to re-propose, NoBallot or FREE
    proposed,   \* Accepts: [ballot, instance, value]
    accepted,   \* accepted[b][n]: the highest instance that n acknowledged in b
    announced,  \* announced[b]: chosenThrough on the Accepts and Heartbeats of b
    known       \* Learns: [instance, ballot, value] that some node knew to be chosen

(***************************************************************************)
(* A history variable that no node reads: every vote that was ever         *)
(* durable.                                                                *)
(***************************************************************************)
VARIABLE cast   \* <<node, instance, ballot, value>>

memory   == <<promised, records, chosen, role>>
messages == <<prepares, promises, base, led, plan, proposed, accepted, announced, known>>
vars     == <<memory, disk, sealed, recovering, holes, life, messages, cast>>

Init ==
    /\ promised  = [n \in Nodes |-> NoBallot]
    /\ records   = [n \in Nodes |-> [i \in Instances |-> NoRecord]]
    /\ chosen    = [n \in Nodes |-> 0]
    /\ role      = [n \in Nodes |-> "FOLLOWER"]
    /\ disk      = [n \in Nodes |->
                      [promised |-> NoBallot, records |-> [i \in Instances |-> NoRecord], chosen |-> 0]]
    /\ sealed    = [n \in Nodes |-> 1]
    /\ recovering = [n \in Nodes |-> FALSE]
    /\ holes     = [n \in Nodes |-> [i \in Instances |-> 0]]
    /\ life      = [n \in Nodes |-> 0]
    /\ prepares  = {}
    /\ promises  = {}
    /\ base      = [b \in Ballots |-> 0]
    /\ led       = [b \in Ballots |-> 1]
    /\ plan      = [b \in Ballots |-> <<>>]
    /\ proposed  = {}
    /\ accepted  = [b \in Ballots |-> [n \in Nodes |-> 0]]
    /\ announced = [b \in Ballots |-> 0]
    /\ known     = {}
    /\ cast      = {}

-----------------------------------------------------------------------------
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : y >= x
Higher(x, y) == IF x > y THEN x ELSE y

Prepared(b) == \E p \in prepares : p[1] = b

Effective(n) == Configurations[sealed[n]]

\* A node takes part only in the ballots of its effective configuration. It promises
\* and campaigns only if it is one of its servers and has lost no votes.
Follows(n, b) == Number[b] = Effective(n).number
Serves(n, b)  == Follows(n, b) /\ n \in Effective(n).servers /\ ~recovering[n]

\* The instance of the change that made n's configuration effective, or 0 for the origin.
SealedAt(n) ==
    Max({0} \union {i \in 1 .. chosen[n] : records[n][i].value = Change(sealed[n])})

\* The chosen instances whose records n has lost, and the end of its log before the first.
Holes(n) == {i \in Instances : holes[n][i] # 0}
Held(n)  == Min({chosen[n] + 1} \union Holes(n)) - 1

\* n may seal a change in its chosen prefix only if it holds all earlier values.
MaySeal(n) == Broken # "no seal" /\ (Holes(n) = {} \/ Broken = "seal with holes")

\* The last hole before a chosen change has just been repaired.
IsSealDue(n) ==
    /\ chosen[n] > 0
    /\ IsChange(records[n][chosen[n]].value)
    /\ records[n][chosen[n]].value # Change(sealed[n])
    /\ MaySeal(n)

\* The end of n's unbroken run of records in ballot b that starts at instance from.
VotedThrough(n, from, b) ==
    Max({t \in (from - 1) .. LastInstance : \A i \in from .. t : records[n][i].ballot = b})

\* The instance that n may acknowledge in b: it has voted in b or knows the chosen value.
AcceptedThrough(n, b) == VotedThrough(n, Higher(base[b], chosen[n] + 1), b)

\* Writes a record to n's memory.
Write(n, i, b, v, kind) ==
    records' = [records EXCEPT ![n][i] = [ballot |-> b, value |-> v, kind |-> kind]]

\* n promises ballot b, and stops leading or campaigning in a lower ballot.
Raise(n, b) ==
    /\ promised' = [promised EXCEPT ![n] = b]
    /\ role' = [role EXCEPT ![n] = IF b > promised[n] THEN "FOLLOWER" ELSE @]

-----------------------------------------------------------------------------
(***************************************************************************)
(* Persist before send. The journal is one sequence, so an fsync makes all *)
(* earlier records durable. The messages that waited for it are then sent: *)
(* Prepare in the node's own ballot, and Accepted, including the leader's  *)
(* own. A crash that keeps some unsynced records is equivalent to an fsync *)
(* at that point whose messages are lost.                                  *)
(***************************************************************************)
Votes(n) == {<<n, i, records[n][i].ballot, records[n][i].value>> :
                i \in {j \in Instances : records[n][j].kind = "vote"}}

Answer(n, ballots) ==
    accepted' = [b \in Ballots |->
        IF b \in ballots /\ b >= promised[n] /\ base[b] # 0 /\ Follows(n, b)
             /\ n \in Effective(n).servers
        THEN [accepted[b] EXCEPT ![n] = Higher(@, AcceptedThrough(n, b))]
        ELSE accepted[b]]

Ask(n) ==
    prepares' = prepares \union (IF role[n] = "CANDIDATE" THEN {<<promised[n], life[n]>>} ELSE {})

Persist(n) ==
    /\ disk' = [disk EXCEPT ![n] =
                  [promised |-> promised[n], records |-> records[n], chosen |-> chosen[n]]]
    /\ Answer(n, Ballots)
    /\ Ask(n)
    /\ cast' = cast \union Votes(n)
    /\ <<disk', accepted', prepares'>> # <<disk, accepted, prepares>>
    /\ UNCHANGED <<memory, sealed, recovering, holes, life, promises, base, led, plan, proposed,
                   announced, known>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* Phase 1 runs once for all instances.                                    *)
(***************************************************************************)
\* A candidate's ballot is above its promise and above the ballots of all its records. A
\* learned record may have a ballot above the promise.
Campaign(n, b) ==
    /\ Owner[b] = n
    /\ Serves(n, b)
    /\ b > promised[n]
    /\ \A i \in Instances : Number[records[n][i].ballot] = Number[b] => records[n][i].ballot < b
    /\ promised' = [promised EXCEPT ![n] = b]
    /\ role' = [role EXCEPT ![n] = "CANDIDATE"]
    /\ prepares' = prepares \union
         (IF Broken = "own ballot not synced" THEN {<<b, life[n]>>} ELSE {})
    /\ UNCHANGED <<records, chosen, disk, sealed, recovering, holes, life, promises, base, led, plan,
                   proposed, accepted, announced, known, cast>>

\* An acceptor receives a Prepare and writes its promise.
HearPrepare(n, b) ==
    /\ Prepared(b)
    /\ Serves(n, b)
    /\ b > promised[n]
    /\ Raise(n, b)
    /\ UNCHANGED <<records, chosen, disk, sealed, recovering, holes, life, messages, cast>>

\* The acceptor answers once the promise is durable. It reports the prefix that it holds and
\* the ballots of its records above that, whichever instance the candidate asked for.
Promise(n) ==
    LET b == promised[n] IN
    /\ b # NoBallot
    /\ Prepared(b)
    /\ Serves(n, b)
    /\ ~IsSealDue(n)
    /\ disk[n].promised = b \/ Broken = "promise not synced"
    /\ promises' = promises \union
         {[from |-> n, ballot |-> b, held |-> Held(n), faulty |-> Holes(n),
           votes |-> [i \in Instances |-> IF i > Held(n) THEN records[n][i].ballot ELSE NoBallot]]}
    /\ promises' # promises
    /\ UNCHANGED <<memory, disk, sealed, recovering, holes, life, prepares, base, led, plan, proposed,
                   accepted, announced, known, cast>>

FREE == -1

\* The ballots of the intact votes that some promises report in an instance.
Intact(S, i) == {p.votes[i] : p \in {q \in S : i \notin q.faulty}} \ {NoBallot}

\* A promise does not count for an instance if its corrupt record could hide a higher vote.
Certain(S, i) == {p \in S : i \in p.faulty => \E b \in Intact(S, i) : b >= p.votes[i]}

\* The proposals that a quorum of promises requires, starting after the longest reported
\* chosen prefix. An instance gets its highest-ballot vote, or a no-op if it has no vote and
\* is below the last vote. Later instances are FREE.
Plan(S, first, own) ==
    LET heard == IF Broken = "tail left out of phase 1" THEN {p \in S : p.from = own} ELSE S
        last  == Max({0} \union {i \in Instances : \E p \in heard : p.votes[i] # NoBallot})
        seen(i) == Intact(heard, i)
    IN [i \in Instances |->
          IF i < first \/ i > last THEN FREE
          ELSE IF seen(i) = {} THEN NoBallot
          ELSE IF Broken = "lower ballot adopted" THEN Min(seen(i)) ELSE Max(seen(i))]

Lead(n) ==
    LET b == promised[n]
        quorum == Effective(n).quorum1
    IN
    /\ role[n] = "CANDIDATE"
    /\ \E S \in SUBSET {p \in promises : p.ballot = b} :
         /\ Cardinality(S) >= IF Broken = "quorum off by one" THEN quorum - 1 ELSE quorum
         /\ \A p, q \in S : p.from = q.from => p = q
         /\ LET first == Max({p.held : p \in S} \union {SealedAt(n)}) + 1 IN
              /\ \A i \in first .. LastInstance :
                   Certain(S, i) = S \/ Cardinality(Certain(S, i)) >= quorum
              /\ base' = [base EXCEPT ![b] = first]
              /\ plan' = [plan EXCEPT ![b] = Plan(S, first, n)]
              /\ announced' = [announced EXCEPT ![b] = first - 1]
    /\ led' = [led EXCEPT ![b] = sealed[n]]
    /\ role' = [role EXCEPT ![n] = "LEADER"]
    /\ UNCHANGED <<promised, records, chosen, disk, sealed, recovering, holes, life, prepares,
                   promises, proposed, accepted, known, cast>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* Phase 2 is pipelined: an instance does not wait for the previous one.   *)
(***************************************************************************)
Next(b) == Max({base[b] - 1} \union {p.instance : p \in {q \in proposed : q.ballot = b}}) + 1

\* The values that clients may ask the leader of b to propose. They differ for each
\* incarnation.
Fresh(b) == {<<"command", b, life[Owner[b]]>>}

\* The changes that an operator may request. The implementation also waits until the
\* configuration is settled and the window is empty, but safety needs neither.
Changes(b) ==
    {Change(c) : c \in {d \in DOMAIN Configurations : Configurations[d].number = Number[b] + 1}}

Requests(b) == Fresh(b) \union Changes(b)

\* The changes that the leader of b has proposed, and those of them that it re-proposed.
Stops(b)        == {p \in proposed : p.ballot = b /\ IsChange(p.value)}
AdoptedStops(b) == {p \in Stops(b) : plan[b][p.instance] # FREE}

\* A leader proposes nothing after a change.
IsStopped(b) ==
    CASE Broken = "value after a new change"      -> AdoptedStops(b) # {}
      [] Broken = "value after an adopted change" -> Stops(b) # AdoptedStops(b)
      [] OTHER                                    -> Stops(b) # {}

\* The last instance that the leader of b must re-propose, or 0.
Planned(b) == Max({0} \union {i \in Instances : plan[b][i] # FREE})

\* The value to re-propose is that of the reported vote, or of a record in a ballot between
\* that vote and b. Such a record was learned, so its value is chosen.
Adoptable(b, i) ==
    {q \in proposed : q.instance = i /\ q.ballot = plan[b][i]}
      \union
    {q \in known : q.instance = i /\ q.ballot > plan[b][i] /\ q.ballot < b}

\* A change is void if phase 1 found a later vote in a higher ballot. The leader of that
\* ballot went past the change, so the change was not chosen, and the later vote may be.
IsVoid(b, q) ==
    /\ IsChange(q.value)
    /\ Broken # "change never void"
    /\ \E j \in (q.instance + 1) .. LastInstance :
         plan[b][j] > IF Broken = "change void before any vote" THEN NoBallot ELSE q.ballot

Adopted(b, i) == {IF IsVoid(b, q) THEN NoOp ELSE q.value : q \in Adoptable(b, i)}

MayPropose(b, i) ==
    CASE plan[b][i] = FREE     -> Requests(b)
      [] plan[b][i] = NoBallot -> {NoOp}
      [] OTHER                 -> Adopted(b, i)

\* The leader writes its own vote and then sends the Accept. Like any other vote, it counts
\* only once it is durable. A re-proposal repairs the leader's own record.
Propose(n) ==
    LET b == promised[n]
        i == Next(b)
    IN
    /\ role[n] = "LEADER"
    /\ i \in Instances
    /\ ~IsStopped(b)
    /\ \E v \in MayPropose(b, i) :
         /\ Write(n, i, b, v, "vote")
         /\ proposed' = proposed \union {[ballot |-> b, instance |-> i, value |-> v]}
    /\ holes' = [holes EXCEPT ![n][i] = 0]
    /\ UNCHANGED <<promised, chosen, role, disk, sealed, recovering, life, prepares, promises,
                   base, led, plan, accepted, announced, known, cast>>

\* An acceptor votes unless it has promised a higher ballot, and the same record raises its
\* promise. It does not overwrite an instance that it knows to be chosen, or a record of the
\* same or a higher ballot.
Vote(n, p) ==
    /\ Owner[p.ballot] # n
    /\ Follows(n, p.ballot)
    /\ p.ballot >= promised[n] \/ Broken = "vote below the promise"
    /\ p.instance > chosen[n]
    /\ p.ballot > records[n][p.instance].ballot
    /\ Write(n, p.instance, p.ballot, p.value, "vote")
    /\ Raise(n, Higher(p.ballot, promised[n]))
    /\ UNCHANGED <<chosen, disk, sealed, recovering, holes, life, messages, cast>>

\* The leader counts each node once, only in its own ballot, and not beyond its last
\* proposal. It resigns once its change is chosen.
Counted(b, n) ==
    IF Broken = "chosen mixed over ballots" THEN Max({accepted[x][n] : x \in Ballots})
    ELSE accepted[b][n]

Count(n) ==
    LET b == promised[n]
        through == {c \in Instances :
            Cardinality({a \in Nodes : Counted(b, a) >= c}) >= Effective(n).quorum2}
        c == Min({Max(through \union {0}), Next(b) - 1})
    IN
    /\ role[n] = "LEADER"
    /\ c > announced[b]
    /\ announced' = [announced EXCEPT ![b] = c]
    /\ role' = [role EXCEPT ![n] = IF \E p \in Stops(b) : p.instance = c THEN "FOLLOWER" ELSE @]
    /\ UNCHANGED <<promised, records, chosen, disk, sealed, recovering, holes, life, prepares, promises,
                   base, led, plan, proposed, accepted, known, cast>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* Learning. A value is applied as soon as it is known to be chosen, which *)
(* is the earliest that an implementation can apply it.                    *)
(***************************************************************************)
\* In the step in which its intact prefix reaches a change, a node seals its configuration:
\* it syncs its records, drops those after the change, and stops leading or campaigning.
Seal(n, s, held) ==
    LET kept == [i \in Instances |-> IF i > s /\ Broken # "rounds only" THEN NoRecord ELSE held[i]]
        promise == IF Broken = "rounds only" THEN NoBallot ELSE promised[n]
    IN
    /\ sealed' = [sealed EXCEPT ![n] = held[s].value[2]]
    /\ promised' = [promised EXCEPT ![n] = promise]
    /\ records' = [records EXCEPT ![n] = kept]
    /\ role' = [role EXCEPT ![n] = "FOLLOWER"]
    /\ disk' = [disk EXCEPT ![n] = [promised |-> promise, records |-> kept, chosen |-> s]]
    /\ cast' = cast \union Votes(n)

\* n extends its chosen prefix, with the given records and role unless it seals. Nothing
\* follows a change in its ballot, so only the last new instance can hold one.
Know(n, through, held, next) ==
    /\ chosen' = [chosen EXCEPT ![n] = through]
    /\ known' = known \union
         {[instance |-> i, ballot |-> held[i].ballot, value |-> held[i].value] :
            i \in (chosen[n] + 1) .. through}
    /\ IF IsChange(held[through].value) /\ MaySeal(n)
       THEN Seal(n, through, held)
       ELSE /\ records' = [records EXCEPT ![n] = held]
            /\ role' = [role EXCEPT ![n] = next]
            /\ UNCHANGED <<promised, disk, sealed, cast>>
    /\ UNCHANGED <<recovering, holes, life, prepares, promises, base, led, plan, proposed, accepted,
                   announced>>

\* A node applies the watermark of b only to its own records in b, at or after b's base.
TrustOwnRecords(n, b) ==
    /\ base[b] # 0
    /\ chosen[n] + 1 >= base[b]
    /\ \E t \in (chosen[n] + 1) .. announced[b] :
         /\ \A i \in (chosen[n] + 1) .. t :
              \/ records[n][i].ballot = b
              \/ Broken = "notice believed over an old vote" /\ records[n][i].kind # "none"
         /\ Know(n, t, records[n], role[n])

\* Otherwise it fetches the values in order. A learned record is not a vote, and replaces
\* only a record of a lower ballot. A leader or candidate steps down if the record has a
\* higher ballot than its own.
Learn(n, k) ==
    LET i == k.instance
        kept == records[n][i].ballot >= k.ballot
        held == IF kept THEN records[n]
                ELSE [records[n] EXCEPT ![i] = [ballot |-> k.ballot, value |-> k.value, kind |-> "learned"]]
    IN
    /\ i = chosen[n] + 1
    /\ Holes(n) # {} => Number[k.ballot] <= Effective(n).number
    /\ Know(n, i, held, IF k.ballot > promised[n] THEN "FOLLOWER" ELSE role[n])

-----------------------------------------------------------------------------
(***************************************************************************)
(* A crash loses the unsynced records. The restart recovers the chosen     *)
(* prefix from a mark, which is written occasionally and always after the  *)
(* records that it covers.                                                 *)
(***************************************************************************)
Crash(n) ==
    /\ promised' = [promised EXCEPT ![n] = disk[n].promised]
    /\ records' = [records EXCEPT ![n] = disk[n].records]
    /\ \E mark \in Max({SealedAt(n)} \union Holes(n)) ..
            (IF Broken = "mark ahead of its records" THEN chosen[n] ELSE disk[n].chosen) :
         chosen' = [chosen EXCEPT ![n] = mark]
    /\ role' = [role EXCEPT ![n] = "FOLLOWER"]
    /\ life' = [life EXCEPT ![n] = @ + 1]
    /\ UNCHANGED <<disk, sealed, recovering, holes, messages, cast>>

(***************************************************************************)
(* At replicated durability, a crash of the host also loses votes that     *)
(* were acknowledged. It keeps the promise and everything up to the seal.  *)
(* The node then neither promises nor campaigns until it has recovered.    *)
(***************************************************************************)
LoseVotes(n) ==
    LET s == SealedAt(n)
        kept == [i \in Instances |-> IF i > s THEN NoRecord ELSE disk[n].records[i]]
    IN
    /\ promised' = [promised EXCEPT ![n] = disk[n].promised]
    /\ records' = [records EXCEPT ![n] = kept]
    /\ chosen' = [chosen EXCEPT ![n] = s]
    /\ disk' = [disk EXCEPT ![n].records = kept, ![n].chosen = s]
    /\ role' = [role EXCEPT ![n] = "FOLLOWER"]
    /\ recovering' = [recovering EXCEPT ![n] = TRUE]
    /\ holes' = [holes EXCEPT ![n] = [i \in Instances |-> IF i > s THEN 0 ELSE @[i]]]
    /\ life' = [life EXCEPT ![n] = @ + 1]
    /\ UNCHANGED <<sealed, messages, cast>>

(***************************************************************************)
(* A node restarts with a hole in its chosen prefix. Either the record has *)
(* become corrupt, or a host crash has lost it and kept later ones. The    *)
(* second cause cannot affect the records that a seal has synced.          *)
(***************************************************************************)
LoseRecord(n) ==
    /\ disk[n] = [promised |-> promised[n], records |-> records[n], chosen |-> chosen[n]]
    /\ \E i \in (1 .. chosen[n]) \ Holes(n) :
         /\ holes' = [holes EXCEPT ![n][i] = Effective(n).number]
         /\ \E lost \in {FALSE, i > SealedAt(n)} :
              recovering' = [recovering EXCEPT ![n] = @ \/ lost]
    /\ role' = [role EXCEPT ![n] = "FOLLOWER"]
    /\ life' = [life EXCEPT ![n] = @ + 1]
    /\ UNCHANGED <<promised, records, chosen, disk, sealed, messages, cast>>

\* n fetches the value of its first hole from a node that holds it.
Repair(n) ==
    /\ Holes(n) # {}
    /\ \E m \in Nodes : Held(m) > Held(n)
    /\ holes' = [holes EXCEPT ![n][Held(n) + 1] = 0]
    /\ UNCHANGED <<memory, disk, sealed, recovering, life, messages, cast>>

SealAfterRepair(n) ==
    /\ IsSealDue(n)
    /\ Seal(n, chosen[n], records[n])
    /\ UNCHANGED <<chosen, recovering, holes, life, messages>>

\* n durably holds all that the leader of b has proposed or announced, after that leader has
\* re-proposed all values or a change. The implementation uses the tail of a heartbeat that
\* names the node's new incarnation, which covers all acknowledgements that still count.
HoldsTheLogOf(n, b) ==
    /\ base[b] # 0 /\ b >= promised[n] /\ Follows(n, b)
    /\ Next(b) > Planned(b) \/ Stops(b) # {}
    /\ chosen[n] >= announced[b] /\ Holes(n) = {}
    /\ AcceptedThrough(n, b) >= Next(b) - 1
    /\ disk[n].records = records[n]

\* Recovery also ends if the seal is the node's highest promise. It has then never voted in
\* its effective configuration.
Recover(n) ==
    /\ recovering[n]
    /\ \/ \E b \in Ballots : HoldsTheLogOf(n, b)
       \/ /\ Effective(n).number > 1
          /\ Number[promised[n]] < Effective(n).number \/ Broken = "any seal ends recovery"
    /\ recovering' = [recovering EXCEPT ![n] = FALSE]
    /\ UNCHANGED <<memory, disk, sealed, holes, life, messages, cast>>

RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \in S : TRUE IN f[x] + Sum(f, S \ {x})

\* Broken rules only: Accepted is sent before the vote is durable, by any node or by the
\* leader.
Unsynced(n) ==
    /\ \/ Broken = "vote not synced" /\ Answer(n, Ballots)
       \/ Broken = "own vote counted early" /\ Answer(n, {b \in Ballots : Owner[b] = n})
    /\ accepted' # accepted
    /\ UNCHANGED <<memory, disk, sealed, recovering, holes, life, prepares, promises, base, led, plan,
                   proposed, announced, known, cast>>

\* The steps of a running node.
Step(n) ==
    \/ Persist(n)
    \/ \E b \in Ballots : Campaign(n, b)
    \/ \E b \in Ballots : HearPrepare(n, b)
    \/ Promise(n)
    \/ Lead(n)
    \/ Propose(n)
    \/ \E p \in proposed : Vote(n, p)
    \/ Count(n)
    \/ \E b \in Ballots : TrustOwnRecords(n, b)
    \/ \E k \in known : Learn(n, k)
    \/ Repair(n)
    \/ SealAfterRepair(n)
    \/ Recover(n)
    \/ Unsynced(n)

Act ==
    \E n \in Nodes :
        \/ Step(n)
        \/ Sum(life, Nodes) < MaxCrashes /\ (Crash(n) \/ LoseVotes(n) \/ LoseRecord(n))

Spec == Init /\ [][Act]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* The invariants.                                                         *)
(***************************************************************************)
\* A phase-2 quorum of the ballot's configuration has durably voted for a proposal.
IsChosen(p) ==
    LET c == Configurations[led[p.ballot]] IN
    Cardinality({n \in c.servers : <<n, p.instance, p.ballot, p.value>> \in cast}) >= c.quorum2

ChosenValues(i) == {p.value : p \in {q \in proposed : q.instance = i /\ IsChosen(q)}}

OneValuePerBallot ==
    \A p, q \in proposed : p.instance = q.instance /\ p.ballot = q.ballot => p.value = q.value

OneChosenValue == \A i \in Instances : Cardinality(ChosenValues(i)) <= 1

\* Every value that a node ever considered chosen was chosen by durable votes in one ballot.
ChosenOnlyByQuorumInOneBallot == \A k \in known : k.value \in ChosenValues(k.instance)

\* Every instance that a node applied is chosen, and its record holds the chosen value.
AppliedNeverPastChosen ==
    \A n \in Nodes : \A i \in 1 .. chosen[n] :
        records[n][i].kind # "none" /\ records[n][i].value \in ChosenValues(i)

\* A promise that was sent is never forgotten, in memory or on disk.
PromiseNeverBack ==
    \A p \in promises : promised[p.from] >= p.ballot /\ disk[p.from].promised >= p.ballot

\* A node that sent Accepted has durably voted, unless the instance is chosen anyway.
AcceptedOnlyWhenDurable ==
    \A b \in Ballots : \A n \in Nodes : \A i \in Instances :
        base[b] # 0 /\ i >= base[b] /\ i <= accepted[b][n] =>
            ChosenValues(i) # {} \/ \E v \in cast : v[1] = n /\ v[2] = i /\ v[3] = b

\* A ballot is never reused after a restart.
BallotsUnique == \A p, q \in prepares : p[1] = q[1] => p = q

\* No vote is above its node's promise, and every learned value is chosen.
RecordsAreSound ==
    \A n \in Nodes : \A i \in Instances :
        LET r == records[n][i] IN
        /\ r.kind = "vote" =>
             /\ r.ballot <= promised[n]
             /\ [ballot |-> r.ballot, instance |-> i, value |-> r.value] \in proposed
        /\ r.kind = "learned" => r.value \in ChosenValues(i)

\* A configuration chooses nothing after a change that it has chosen.
NothingAfterAChange ==
    \A p \in proposed : IsChange(p.value) /\ IsChosen(p) =>
        \A q \in proposed :
            q.instance > p.instance /\ Number[q.ballot] = Number[p.ballot] => ~IsChosen(q)

\* A later configuration proposes only after the change to it, which is chosen.
NothingBeforeAChange ==
    \A p \in proposed : Number[p.ballot] > 1 =>
        \E s \in 1 .. (p.instance - 1) : Change(led[p.ballot]) \in ChosenValues(s)

\* The newest configuration that has chosen a value. All other nodes may have left with their
\* disks. A node that has left takes no steps, so leaving needs no action of its own.
Settled ==
    LET decided == {p \in proposed : IsChosen(p)}
        early == {p.value[2] : p \in {q \in decided : IsChange(q.value)}}
    IN Max({1} \union {led[p.ballot] : p \in decided}
               \union IF Broken = "removed nodes leave early" THEN early ELSE {})

\* A phase-2 quorum of the nodes that remain holds every chosen value on disk. A missing copy
\* is excused only by an unrepaired fault that has struck in this configuration.
EnoughCopies ==
    LET c == Configurations[Settled]
        stores(n, i) ==
            LET r == disk[n].records[i] IN
            r.kind # "none" /\ r.value \in ChosenValues(i) /\ holes[n][i] = 0
        failed(n, i) ==
            \/ holes[n][i] >= c.number
            \/ recovering[n] /\ Effective(n).number = c.number /\ i > SealedAt(n)
    IN \A i \in Instances : ChosenValues(i) # {} =>
           Cardinality({n \in c.servers : stores(n, i) \/ failed(n, i)}) >= c.quorum2

\* A leader serves reads once it has re-proposed all values, unless one was a change.
ServesReads(n) ==
    LET b == promised[n] IN
    /\ role[n] = "LEADER"
    /\ Next(b) > Planned(b)
    /\ AdoptedStops(b) = {} \/ Broken = "reads after an adopted change"

\* If enough servers would confirm a leader's ballot now, then its read index covers every
\* instance that any node has applied.
ReadsAreCurrent ==
    \A n \in Nodes : ServesReads(n) =>
        LET b == promised[n]
            c == Effective(n)
            confirming == {a \in c.servers : promised[a] <= b /\ Follows(a, b)}
        IN Cardinality(confirming) > Cardinality(c.servers) - c.quorum1 =>
               \A k \in known : k.instance <= Higher(announced[b], Planned(b))
=============================================================================
