/*
 * A forwarded update of one key fails. Its client repeats it, and then writes once more.
 *
 * The first attempt may reach leader 0 at any time. Each later request goes to either leader, and
 * leaders take over whenever they like. The replicas are one register with a promise, as updates.pml
 * justifies. The claim: once the repeat is acknowledged, the first attempt is never stored.
 *
 * Each of these must break the claim:
 *   -DNO_ARRIVAL_CHECK  a leader queues a request whose time is over
 *   -DNO_BALLOT_CHECK   it applies one under a ballot that it got after that time
 *   -DNO_WAIT           the coordinator reports the failure before that time
 */

#define FIRST 1
#define REPEAT 2
#define LATER 3

chan queue[2] = [3] of { byte };
bool is_over; /* the time of the first attempt, on the clock of leader 0 */
byte promised, acknowledged;

active proctype time() { is_over = true }

active proctype network() {
  atomic {
#ifndef NO_ARRIVAL_CHECK
    !is_over ->
#endif
    queue[0] ! FIRST
  }
}

inline request(update) {
  if
  :: queue[0] ! update
  :: queue[1] ! update
  fi;
  acknowledged == update
}

active proctype client() {
#ifndef NO_WAIT
  is_over;
#endif
  request(REPEAT);
  request(LATER)
}

active [2] proctype leader() {
  byte job, ballot;
  bool ballot_is_late;
  do
  :: job == 0 -> queue[_pid % 2] ? job
  :: atomic { promised < 5 -> promised++; ballot = promised };
#ifndef NO_BALLOT_CHECK
     ballot_is_late = is_over
#endif
  :: job == FIRST && ballot_is_late -> job = 0
  :: atomic {
       job != 0 && !(job == FIRST && ballot_is_late) && ballot != 0 && ballot == promised ->
       assert(job > acknowledged);
       acknowledged = (job == FIRST -> acknowledged : job);
       job = 0
     }
  od
}
