/* Backup roots in a run with secure rounds. See Failover.tla.
 *
 * Hosts 0 and 1 lead the terms in turns, and host 2 only votes and may restart. A host that is cut
 * off or has crashed takes no step, so a leader need never learn that it is deposed.
 * Votes count however late they arrive. Define WITHOUT_x to remove a guard. */

#define TERMS 3
#define LAST 5
#define OWNER(t) ((t + 1) % 2)
#define STATE(t, round) (8 * t + round)
#ifdef WITHOUT_WINDOW
#define IN_WINDOW true
#else
#define IN_WINDOW (latest[t] < agreed[t] + 2)
#endif
#ifdef WITHOUT_TERM_CHECK
#define IN_TERM true
#else
#define IN_TERM (term[h] == t)
#endif
#ifdef WITHOUT_MAJORITY
#define ENOUGH(set) (set != 0)
#else
#define ENOUGH(set) (set == 3 || set > 4)
#endif

byte term[3], confirmed[3], held[2];
byte votes[TERMS + 1];    /* a bit for each host */
byte base[TERMS + 1];     /* the state that the term continues */
byte latest[TERMS + 1];   /* the leader's state; 0: the term has no leader */
byte agreed[TERMS + 1];
bool summed[LAST + 1];
bool restarted;

hidden byte a, b, at;
hidden byte NoFork, NoRepeatedSecureRound;

inline check_history() {
  NoFork = true;
  for (a : 1 .. TERMS) {
    for (b : a + 1 .. TERMS) {
      at = latest[b];
      do
      :: at / 8 > a -> at = base[at / 8]
      :: else -> break
      od;
      NoFork = NoFork && (latest[b] == 0 || at >= agreed[a])
    }
  }
  assert(NoFork)
}

active proctype hosts() {
  byte t, h;
  do
  :: atomic {
       select(t : 1 .. 3);
       select(h : 0 .. 2);
       if
       :: term[h] < t && (h == OWNER(t) || term[OWNER(t)] >= t) ->   /* stand, or promise */
          term[h] = t;
          if
#ifndef WITHOUT_STATE_CHECK
          :: confirmed[h] > held[OWNER(t)]
#endif
          :: latest[t] != 0
          :: else -> votes[t] = votes[t] | 1 << h
          fi
       :: h == OWNER(t) && term[h] == t && latest[t] == 0 && ENOUGH(votes[t]) ->   /* lead */
          base[t] = held[h];
          latest[t] = STATE(t, held[h] % 8);
#ifndef WITHOUT_SKIP
          latest[t] = latest[t] + (held[h] == 0 || held[h] % 8 > LAST -> 0 : 2);
#endif
          held[h] = latest[t];
          votes[t] = 0
       :: h == OWNER(t) && term[h] == t && latest[t] != 0 && latest[t] % 8 < LAST && IN_WINDOW ->
          latest[t]++;
          held[h] = latest[t];
          NoRepeatedSecureRound = !summed[latest[t] % 8];
          assert(NoRepeatedSecureRound);
          summed[latest[t] % 8] = true
       :: h < 2 && term[h] == t && latest[t] > held[h] -> held[h] = latest[t]   /* copy */
       :: h == OWNER(t) && term[h] == t && latest[t] != 0 -> confirmed[h] = latest[t]
       :: h != OWNER(t) && confirmed[OWNER(t)] / 8 == t && IN_TERM ->   /* two are a majority */
          confirmed[h] = confirmed[OWNER(t)];
          agreed[t] = confirmed[h]
       :: h == 2 && !restarted ->
          restarted = true;
          term[2] = 0; confirmed[2] = 0;
#ifndef WITHOUT_RECOVERY
          term[2] = term[term[1] > term[0]];
          confirmed[2] = confirmed[confirmed[1] > confirmed[0]]
#endif
       :: else
       fi;
       d_step { check_history(); t = 0; h = 0 }
     }
  od
}
