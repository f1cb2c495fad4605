------------------------------ MODULE Unmasking ------------------------------
(* Steps 3 to 5 of one secure sum. A dishonest combiner may send any member   *)
(* any list at any time. The corrupt members sign and reveal whatever it      *)
(* wants. Signatures of honest members cannot be forged.                      *)
(* TLC has not checked this module. Spin checks its counterpart,              *)
(* unmasking.pml.                                                             *)
EXTENDS Naturals, FiniteSets

CONSTANTS Members, Corrupt, T
Honest == Members \ Corrupt
C == Cardinality(Corrupt)
ASSUME Corrupt \subseteq Members /\ 2 * T > Cardinality(Members) + C /\ T >= C + 2

VARIABLES against,     \* whom each member has masked against; {} before its input
          survivors,   \* the list that it has signed; {} before that
          shares,      \* the shares that honest members have revealed
          restarted    \* those who lost their keys; they take no further part in this round
vars == <<against, survivors, shares, restarted>>

Init == /\ against = [m \in Honest |-> {}]
        /\ survivors = [m \in Honest |-> {}]
        /\ shares = {}
        /\ restarted = {}

Lists(m) == <<against[m], survivors[m]>>
Signers(m) == Corrupt \cup {other \in Honest : Lists(other) = Lists(m)}

Mask(m, set) ==
  /\ against[m] = {}
  /\ m \in set
  /\ Cardinality(set) >= T
  /\ against' = [against EXCEPT ![m] = set]
  /\ UNCHANGED <<survivors, shares, restarted>>

Sign(m, set) ==
  /\ survivors[m] = {}
  /\ m \in set
  /\ set \subseteq against[m]
  /\ Cardinality(set) >= T
  /\ survivors' = [survivors EXCEPT ![m] = set]
  /\ UNCHANGED <<against, shares, restarted>>

Share(holder, owner, kind) == [holder |-> holder, owner |-> owner, kind |-> kind]

Reveal(m) ==
  /\ survivors[m] # {}
  /\ Cardinality(Signers(m)) >= T
  /\ shares' = shares \cup
       {Share(m, owner, IF owner \in survivors[m] THEN "seed" ELSE "key") : owner \in against[m]}
  /\ UNCHANGED <<against, survivors, restarted>>

Restart(m) == restarted' = restarted \cup {m} /\ UNCHANGED <<against, survivors, shares>>

Next == \E m \in Honest \ restarted :
          \/ \E set \in SUBSET Members : Mask(m, set) \/ Sign(m, set)
          \/ Reveal(m)
          \/ Restart(m)
Spec == Init /\ [][Next]_vars

Revealers == {share.holder : share \in shares}
Known(owner, kind) ==
  \/ owner \in Corrupt
  \/ Cardinality({m \in Honest : Share(m, owner, kind) \in shares}) + C >= T
Exposed(m) ==
  /\ against[m] # {}
  /\ Known(m, "seed")
  /\ \A other \in against[m] \ {m} : Known(m, "key") \/ Known(other, "key")

NeverBothShares == \A a, b \in shares : a.holder = b.holder /\ a.owner = b.owner => a.kind = b.kind
OneSurvivorList == \A a, b \in Revealers : Lists(a) = Lists(b)
ThresholdToUnmask ==
  \A m \in Revealers : Cardinality(Signers(m)) >= T /\ Cardinality(survivors[m]) >= T
InputStaysHidden == \A m \in Honest : ~Exposed(m)
=============================================================================
