/*
 * Updates of one key under ballots, while its partition moves from replicas {0,1,2} to {1,2,3}.
 *
 * Two leaders each take over, read, add their own bit to the value, and write. Any request may be
 * lost or arbitrarily late, and their clocks are arbitrary. Repair copies entries past the fence.
 * The claim: the entry with the highest stamp, to which repair converges, has every acknowledged
 * bit. Plain writes are left to the simulator.
 *
 * Each of these must break the claim:
 *   -DNO_FENCE       replicas accept writes below their promise
 *   -DNO_READ_FENCE  a replica that missed the takeover serves a read without promising
 *   -DNO_HANDOVER    the new replica streams the entry without the promises
 */

/* Steps of the move: 0 old; 1 write both, read old; 2 write both, read new; 3 new. */
byte step[4];
byte promised[4], stamp[4], value[4];
byte top_stamp, top_value, acknowledged;

#define HAS(set, n) ((set) >> (n) & 1)
#define OLD_QUORUM(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) >= 2)
#define NEW_QUORUM(set) (HAS(set, 1) + HAS(set, 2) + HAS(set, 3) >= 2)
#define READ_QUORUM(set) (ring < 2 -> OLD_QUORUM(set) : NEW_QUORUM(set))
#define WRITE_QUORUM(set) ((ring == 3 || OLD_QUORUM(set)) && (ring == 0 || NEW_QUORUM(set)))
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define SERVES(r) (!HAS(replied, r) && step[r] == ring)

#ifdef NO_FENCE
#define ACCEPTS(r) SERVES(r)
#else
#define ACCEPTS(r) (SERVES(r) && ballot >= promised[r])
#endif
#define PROMISES(r) (SERVES(r) && ballot > promised[r])
#define READS(r) (SERVES(r) && ballot >= promised[r] && r != (ring < 2 -> 3 : 0))

/* One more replica, n, for which `test` holds handles the leader's request. */
#define NEXT(test) \
  if \
  :: ring < 3 && test(0) -> n = 0 \
  :: test(1) -> n = 1 \
  :: test(2) -> n = 2 \
  :: ring > 0 && test(3) -> n = 3 \
  fi; \
  replied = replied | 1 << n

inline merge(to_stamp, to_value, from_stamp, from_value) {
  if
  :: from_stamp > to_stamp -> to_stamp = from_stamp; to_value = from_value
  :: else
  fi
}

active [2] proctype leader() {
  byte ring, ballot, replied, n, read_stamp, result;
  atomic {
    ring = MAX(step[1], step[2]);
    select(ballot : 1 .. 2)
  }
  do
  :: atomic { NEXT(PROMISES); promised[n] = ballot; n = 0 }
  :: atomic { WRITE_QUORUM(replied) -> replied = 0; break }
  od;
  do
  :: atomic {
       NEXT(READS);
#ifndef NO_READ_FENCE
       promised[n] = ballot;
#endif
       merge(read_stamp, result, stamp[n], value[n]);
       n = 0
     }
  :: atomic {
       READ_QUORUM(replied) && read_stamp < ballot ->
       result = result | 1 << _pid;
       replied = 0;
       read_stamp = 0;
       break
     }
  od;
  do
  :: atomic {
       NEXT(ACCEPTS);
       promised[n] = MAX(promised[n], ballot);
       merge(stamp[n], value[n], ballot, result);
       merge(top_stamp, top_value, ballot, result);
       acknowledged = acknowledged | (WRITE_QUORUM(replied) -> 1 << _pid : 0);
       assert((top_value & acknowledged) == acknowledged);
       n = 0
     }
  od
}

#define AT(s) ((step[0] == s) | (step[1] == s) << 1 | (step[2] == s) << 2 | (step[3] == s) << 3)
#define LEARN(r) d_step { step[r] < current -> step[r] = current }

inline stream(r) {
  d_step {
    current == 1 && step[r] == 1 && !OLD_QUORUM(streamed);
    merge(stamp[3], value[3], stamp[r], value[r]);
#ifndef NO_HANDOVER
    promised[3] = MAX(promised[3], promised[r]);
#endif
    streamed = streamed | 1 << r
  }
}

/* A step follows once quorums of both lists know the previous one. */
active proctype move() {
  byte current = 1, streamed;
  do
  :: LEARN(0)
  :: LEARN(1)
  :: LEARN(2)
  :: LEARN(3)
  :: stream(0)
  :: stream(1)
  :: stream(2)
  :: d_step {
       current < 3 && OLD_QUORUM(streamed) && OLD_QUORUM(AT(current)) && NEW_QUORUM(AT(current));
       streamed = 7;
       current++
     }
  od
}

active proctype repair() {
  do
  :: d_step { merge(stamp[1], value[1], stamp[0], value[0]) }
  :: d_step { merge(stamp[2], value[2], stamp[1], value[1]) }
  :: d_step { merge(stamp[3], value[3], stamp[2], value[2]) }
  :: d_step { merge(stamp[0], value[0], stamp[3], value[3]) }
  od
}
