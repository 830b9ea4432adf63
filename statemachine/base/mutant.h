/* Deliberate bugs, compiled in only for the simulator's check of itself (-DFLORIN_MUTANTS): each is
 * one guard or rule left out, and the simulator must find it. Production code never has them. Those
 * of consensus/ and those of the state machine stand in one list: a run has one of them. */
#ifndef FLORIN_MUTANT_H
#define FLORIN_MUTANT_H

enum mutant {
    MUTANT_NONE = 0,
    MUTANT_PRE_VOTE_TERM,     /* a pre-vote refusal keeps the candidate's term */
    MUTANT_COMMIT_BACKWARDS,  /* believe a commit index that goes back */
    MUTANT_APPLY_BY_COMMIT,   /* apply from the core's commit index, not from our applied one */
    MUTANT_INSTALL_TERM,      /* install without checking what was loaded */
    MUTANT_SENDER_MEMBER,     /* take messages from anybody */
    MUTANT_TERM_JUMP,         /* take any term */
    MUTANT_FORGET_VOTE,       /* send before term and vote are durable */
    MUTANT_STALE_PERSISTED,   /* report entries as durable that were cut and written again */
    MUTANT_ACK_BEFORE_COMMIT, /* answer tickets when proposed */
    MUTANT_STALE_READ,        /* answer reads before their index is applied */
    MUTANT_READ_MINORITY,     /* confirm a read with one echo less than a majority */
    MUTANT_READ_OLD_PROBE,    /* confirm a read by a probe that was sent before it came */
    MUTANT_READ_OLD_ECHO,     /* count an echo from an earlier term */
    MUTANT_READ_STANDBYS,     /* count the echoes of standbys */
    MUTANT_READ_UNAPPLIED,    /* answer a confirmed read before the commit index is applied */
    MUTANT_READ_EARLY,       /* use the commit index before an entry of the own term is committed */
    MUTANT_ECHO_DEPOSED,     /* echo the probe of an earlier term's leader */
    MUTANT_ACK_BEFORE_SYNC,  /* report entries as durable when submitted */
    MUTANT_CHANGE_IN_BATCH,  /* hand a configuration to the core in the middle of a batch */
    MUTANT_LATE_REFUSAL,     /* believe a refusal of what was acknowledged since */
    MUTANT_INSTALL_OLDER,    /* move in a state that ends before the one that is here */
    MUTANT_REQUEST_AGAIN,    /* number forwarded work from 1 in every life */
    MUTANT_HURRY_ON,         /* go on with short election time-outs for ever */
    MUTANT_CHANGE_EARLY,     /* change members before an entry of the own term is committed */
    MUTANT_CHANGE_UNSETTLED, /* forget a configuration when the next one comes before its commit */
    MUTANT_MUTE_STANDBYS,    /* give no vote that the own log does not entitle to */
    MUTANT_SOLE_TERM,        /* let the only voter lead the same term again in its next life */
    MUTANT_FIRST_AGAIN,      /* take entries from the first one on into a log that was cut */
    MUTANT_CERTAIN_ANSWER,   /* say "certainly not applied" of what may be in a log */
    MUTANT_CLOCK_BACK,       /* stamp entries with the leader's own clock, whatever was before */
    MUTANT_KEEP_LEADING,     /* go on leading with a disk that trails the followers' */
    MUTANT_SICK_SUCCESSOR,   /* choose a successor by its link and its log alone */
    MUTANT_ELECT_UNWRITTEN,  /* let an election time out while the own vote is unwritten */
    MUTANT_SKIP_PRE_VOTE,    /* repeat a lost election without a pre-vote */
    MUTANT_TRANSFER_EARLY,   /* send TimeoutNow to a target that has not stored the whole log */
    MUTANT_FIXED_INFLIGHT,   /* bound what is on its way to a follower by a count alone */
    MUTANT_PROMOTE_BY_COUNT, /* take a distant standby for one that has not caught up */
    MUTANT_NEWS_BY_ARRIVAL,  /* date the leader's commit index by its arrival */
    MUTANT_WAIT_FOR_AHEAD,   /* lead on with a hung disk until a majority has stored more */
    MUTANT_FIRST_MESSAGE,    /* take a new leader's first message for the end of its log */
    MUTANT_CLAIM_COMMIT,     /* let a new leader say that nothing more is committed */
    MUTANT_ONE_SUCCESSOR,    /* give up a transfer to anybody when its first target fails */
    MUTANT_DROP_VOTES,       /* return to the pre-vote while the election's timeout still runs */
    MUTANT_RESEND_ALL,       /* send a follower that stores nothing the whole window again */
    MUTANT_TWIN_AT_ONCE,     /* take one quick reconnect for a second process with that id */
    MUTANT_IGNORE_SYNC,      /* go on after a sync of the log that failed */
    MUTANT_SKIP_DEDUPE,      /* decide an id that is known as if it were new */
    MUTANT_FORGET_FROZEN,    /* forget ids while a checkpoint with them is being written */
    MUTANT_LOSE_TOMBSTONE,   /* a rollback of something unknown leaves no mark */
    MUTANT_ROLLBACK_TWICE,   /* reverse what another rollback has reversed */
    MUTANT_APPLY_TWICE,      /* after a restart, apply entries that the checkpoint holds */
    MUTANT_SPEND_HELD,       /* let bets take what is held for a withdrawal */
    MUTANT_HALF_ATOMIC,      /* keep what the items before a refused one did */
    MUTANT_REQUEST_ANEW,     /* number forwarded work from 1 whenever the leader is asked anew */
    MUTANT_LOST_CERTAIN,     /* forget that the leader may have logged what it lost */
    MUTANT_FORWARD_LEAK,     /* never take answered forwarded work off the count */
    MUTANT_UNSAVED_CLOCK,    /* write no clock into a checkpoint */
    MUTANT_UNSAVED_MARK,     /* write no tombstone of something unknown into a checkpoint */
    MUTANT_OPEN_ROUND,       /* take bets of a round that is closed */
    MUTANT_OLD_SESSION,      /* take bets of a session that is over */
    MUTANT_BALANCE_BEFORE,   /* answer a repeat with the balance of the first time */
    MUTANT_EXCEED_DEPOSIT,   /* forget what earlier chargebacks took of a deposit */
    MUTANT_KEEP_DEBT,        /* leave a credit with the player instead of repaying debt */
    MUTANT_SETTLE_TWICE,     /* under settlement once, roll back a bet that has a win */
    MUTANT_FORGET_PAYOUT,    /* leave a grant open after its payout */
    MUTANT_ASSIGN_TWICE,     /* leave an unallocated payment open after its assignment */
    /* At least one for each money law; tests/laws must find these. */
    MUTANT_FORGIVE_DEBT,     /* a reversal forgets the debt that its original repaid */
    MUTANT_SKIP_NETTING,     /* each step of an operation meets the shortfall policy alone */
    MUTANT_FIRST_ROLLBACK,   /* undoing one of a bet's rollbacks takes the stake again */
    MUTANT_RECORD_REJECTION, /* a rejection uses up an id that its caller cannot change */
    MUTANT_COUNT_HELD,       /* a held win lowers the loss at once */
    MUTANT_FORGET_USAGE,     /* each operation has the whole allowance */
    MUTANT_KEEP_SPLIT,       /* a win stays cash when the cash stake that earned it is returned */
    MUTANT_SKIP_CAP,         /* a converted bonus pays its whole value, above max_conversion */
    MUTANT_PASS_SETTLE,      /* a win that names no bet is paid in full beside a settle */
    MUTANT_IGNORE_PAID,      /* a lock stops a confirmation that says `paid` */
    MUTANT_HIDE_CANCEL,      /* a cancellation after a refused confirmation is not listed */
    MUTANT_EMPTY_IMPORT,     /* an imported record has no amount, so its rollback moves nothing */
    MUTANT_EXCLUDE_ONE,      /* a self-exclusion is not copied to the linked accounts */
    MUTANT_NO_COVER,         /* a held win covers no reversal of its operation */
    MUTANT_PAST_WIN,         /* the reversal of a win counts only in the period of the win */
    MUTANT_ROOM_AT_RELEASE,  /* a held win that replaces another lowers the loss on its release */
    MUTANT_LONE_WIN,         /* a correction's new win does not take the old one's place */
    MUTANT_PREVIEW_WAITS,    /* the preview of a request that would wait shows no effects */
    MUTANT_PREVIEW_AUDITED,  /* the preview of an approval advances the audit log */
    MUTANT_FORGET_VOID,      /* only the first correction of a voided win is held */
    MUTANT_FREE_RETAKE,      /* a stake that is taken again counts only in the period of its bet */
    MUTANT_ANY_REVISION,     /* a request from an outdated view is applied */
    /* Of the log that is held for members. */
    MUTANT_FORGET_ABSENT, /* hold no log for a member that makes no progress */
    MUTANT_TIMED_HOLD,    /* take a long copy or check for no progress */
    MUTANT_LEADER_HOLDS,  /* hold the log only while leading */
    MUTANT_COPY_PER_TERM, /* forget a copy that was offered in an earlier term */
    MUTANT_STALE_OFFER,   /* take a copy from a leader whose log would do */
    MUTANT_AWAIT_SENDER,  /* wait for a lost sender although commands wait for this node */
    MUTANT_FOLLOW_STUCK,  /* follow a leader that cannot commit, although other voters want one */
    MUTANT_DROP_COPY,     /* give up a long copy as soon as a short one */
    MUTANT_HOLD_UNHEARD,  /* hold the log for ever for a member that has never spoken */
    MUTANT_LINK_IS_WORD,  /* take a member that was connected and silent for one without a log */
    MUTANT_HOLD_SEGMENTS, /* count a short segment as a full one */
    MUTANT_READ_FOR_DOWN, /* read entries for a follower whose link is down */
    MUTANT_FATAL_HOLD,    /* stop at a damaged entry that only another member needs */
    MUTANT_FATAL_START,   /* refuse to open a log with a damaged segment that the snapshot covers */
    MUTANT_CUT_HEADER,    /* take a file that ends inside a record header for a torn write */
    MUTANT_AWAIT_LEADER,  /* wait for a lost sender for as long as no leader is known */
    MUTANT_LOST_END,      /* start with a log whose newest segment is missing or cut */
    MUTANT_FORGET_END,    /* forget the newest segment when a vote is stored */
    MUTANT_TRIM_RESTART,  /* trim the newest segment before an installed snapshot counts */
    MUTANT_TOOL_DROPS,    /* let a tool remove damaged segments, as a start does */
};

#ifdef FLORIN_MUTANTS
#define MUTANT(options, which) ((options)->mutant == (which))
#else
#define MUTANT(options, which) ((void)(options), 0)
#endif

#endif
