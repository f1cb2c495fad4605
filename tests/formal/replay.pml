/* One stream of envelopes, whose receiver restarts. See Replay.tla.
 *
 * The network may deliver any envelope at any time, any number of times or never. The window is a
 * ring of bits, as in the real one. Define WITHOUT_x to remove a guard. */

#define NUMBERS 6
#define WINDOW 3

byte highest = 0;
bool ring[WINDOW];
byte session = 0;    /* the key that the receiver accepts */
bool restarted = false;
bool delivered[2 * NUMBERS];   /* by session and number */

hidden byte i;
hidden byte NoReplay;

inline receive(key, number) {
  if
#ifndef WITHOUT_SESSION_CHECK
  :: key != session
#endif
#ifndef WITHOUT_AGE_CHECK
  :: number + WINDOW <= highest
#endif
#ifndef WITHOUT_SEEN_CHECK
  :: number <= highest && ring[number % WINDOW]
#endif
  :: else ->
     do
     :: highest < number -> highest++; ring[highest % WINDOW] = false
     :: else -> break
     od;
     ring[number % WINDOW] = true;
     NoReplay = !delivered[key * NUMBERS + number - 1];
     assert(NoReplay);
     delivered[key * NUMBERS + number - 1] = true
  fi
}

inline forget_window() {
  highest = 0;
  for (i : 0 .. WINDOW - 1) { ring[i] = false }
}

active proctype receiver() {
  byte key, number;
end:
  do
  :: atomic {
       if
       :: key = 0
       :: key = session
       fi;
       select(number : 1 .. 6);
       receive(key, number);
       key = 0; number = 0
     }
  :: atomic {   /* a restart from the last saved state */
       !restarted; restarted = true;
#ifdef WITHOUT_SAVED_WINDOW
       forget_window()
#endif
     }
  :: atomic {   /* a restart with a new session key */
       !restarted; restarted = true;
#ifndef WITHOUT_FRESH_KEY
       session = 1;
#endif
       forget_window()
     }
  od
}
