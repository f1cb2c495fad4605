/* One node collects the updates of four in synchronous rounds. See Rounds.tla.
 *
 * The network may deliver any update at any time, any number of times or never. Define WITHOUT_x
 * to remove a guard. */

#define NODES 4
#define ROUNDS 3
#define QUORUM 2
#define expects(r, sender) ((sender) != (r))   /* three of the four in each round */

byte current = 1;    /* the open round */
byte closed = 0;     /* the last round closed since the node started */
byte held[NODES];    /* how many updates of each sender the round holds */
byte arrived = 0;
bool stale = false;  /* it holds an update that was made for another round */
bool restarted = false;

hidden byte i;
hidden byte RoundsIncrease, OneUpdatePerSender, NoStaleUpdate, OnlyExpectedSenders, QuorumToClose;

inline open(number) {
  current = number;
  for (i : 0 .. NODES - 1) { held[i] = 0 }
  arrived = 0;
  stale = false
}

inline receive(sender, made_for) {
  if
#ifndef WITHOUT_LATE_CHECK
  :: made_for < current
#endif
#ifndef WITHOUT_EARLY_CHECK
  :: made_for > current   /* kept for its round, which is the same as a later arrival */
#endif
#ifndef WITHOUT_SENDER_CHECK
  :: !expects(current, sender)
#endif
#ifndef WITHOUT_DUPLICATE_CHECK
  :: held[sender] > 0
#endif
  :: held[sender] == 2    /* a bound of the model */
  :: else -> held[sender]++; arrived++; stale = stale || made_for != current
  fi
}

inline close() {
  RoundsIncrease = current > closed;
  NoStaleUpdate = !stale;
  QuorumToClose = arrived >= QUORUM;
  assert(RoundsIncrease);
  assert(NoStaleUpdate);
  assert(QuorumToClose);
  for (i : 0 .. NODES - 1) {
    OneUpdatePerSender = held[i] <= 1;
    OnlyExpectedSenders = held[i] == 0 || expects(current, i);
    assert(OneUpdatePerSender);
    assert(OnlyExpectedSenders)
  }
  closed = current;
  open(current + 1)
}

active proctype collector() {
  byte sender, number;
end:
  do
  :: atomic {
       current <= ROUNDS;
       select(sender : 0 .. 3);
       select(number : 1 .. 3);
       receive(sender, number);
       sender = 0; number = 0
     }
  :: atomic {
#ifndef WITHOUT_QUORUM
       arrived >= QUORUM &&
#endif
       current <= ROUNDS;
       close()
     }
  :: atomic {   /* a message, perhaps an old one, calls the node to another round */
       select(number : 1 .. 3);
       if
#ifndef WITHOUT_ROUND_ORDER
       :: number <= current
#else
       :: false
#endif
       :: else -> open(number)
       fi;
       number = 0
     }
  :: atomic { !restarted; restarted = true; closed = 0; open(1) }
  od
}
