namespace Labs.RaftLab.Tests;

/// <summary>The probabilities and sizes with which <see cref="RaftSearch"/>, the randomized Raft test, picks its situations and
/// faults.</summary>
/// <remarks>
/// <para>A trial first picks its rare ingredients (<see cref="Trial"/>). It then plays a few rounds, and ends with checks of progress
/// (<see cref="Ending"/>). Each round picks its fault rates (<see cref="Style"/>) and its kind (<see cref="Round"/>). In a typical round,
/// server A wins the vote of server W and commits an entry with it, W is restarted, and server B asks W for its vote. W is the
/// <i>witness</i>, which both sides need for a majority. Each side's attempt is a <i>turn</i>. A message that the test doesn't let reach
/// its receiver is <i>held</i>, and can arrive late.</para>
/// <para>A single number is a chance in percent, whether or not its name ends in <c>Percent</c>, and its comment says what then happens.
/// The exceptions end in <c>Max</c> or <c>Bytes</c>. From an array, one value is picked at random, so a repeated value is more likely.
/// The lab's parts are A (elections), B (commands, without crashes), C (crashes) and D (snapshots).</para>
/// <para>The values are heuristics: making one situation more likely takes trials from the others. The searches of the optional parts E to
/// G use some values of <see cref="Trial"/>, <see cref="Ending"/>, <see cref="Style"/> and <see cref="Election"/> too.</para>
/// </remarks>
internal static class Odds
{
    /// <summary>Rare ingredients of a trial. <c>With...</c> is the share of the trials that have an ingredient, and <c>...InSuchATrial</c>
    /// is the chance that such a trial uses it at each opportunity.</summary>
    public static class Trial
    {
        // How often a stress test may repeat a step. A server saves its whole log for each command, so the work grows with the square of
        // this number.
        public const int RepetitionsMax = 1200;

        // Letting a long time pass finds state that wrongly expires. Long commands find mistakes with requests of a limited size.
        public const int WithLongTimes = 6, WithLongTimesInPartA = 14, LongTimeInSuchATrial = 40;
        public const int WithLongCommands = 2, LongCommandsInSuchATrial = 60;

        // Commands that a solution may split, trim or decode wrongly when it saves them.
        public const int WithUnusualCommands = 10, UnusualInSuchATrial = 40;

        // A long log has entries for several batches, which are then sent, replaced or committed under the usual faults. LongLogNowPercent
        // is the chance to create it at each opportunity. It has between half of LongLogMax and LongLogMax extra commands.
        public const int LongLogNowPercent = 35, LongLogMax = 200;

        public static readonly int[] Rounds = [1, 3, 4, 5]; // The number of rounds in a trial.

        // The share of the trials with a long log. Part B runs the fewest trials, and so needs the largest share.
        public static int WithLongLog(RaftSteps steps) => steps switch { { HasSnapshots: true } => 2, { HasCrashes: true } => 3, _ => 6 };

        // The share of the trials that become stress tests. Each costs as much as twenty other trials. Part A has no log to stress, and
        // part D runs so many trials that a small share is enough.
        public static int LargePercent(char part) => part switch { 'A' => 2, 'D' => 2, _ => 5 };
    }

    /// <summary>The shares of the trials that have an extra check of progress after their faults.</summary>
    public static class Ending
    {
        // A trial has at most one of these three checks, so their sum must not exceed 100.
        public const int
            Quiet = 25, // The servers must catch up without any new command.
            WithoutMinority = 18, // They must make progress while a minority stays unavailable.
            BadLinksPercent = 4; // They must make progress over slow or lossy links.

        // Finds a server that keeps its log for a lagging follower, and so never sends a snapshot.
        public const int ForceSnapshotPercent = 1;

        // Checks that the recovered servers meet the same limits for time and messages as fresh servers. This costs as much as a scripted
        // scenario. The searches with few trials need a larger share.
        public static int HealthyPercent(char part) => part switch { 'A' => 3, 'B' => 6, 'C' => 1, 'D' => 2, _ => 12 };
    }

    /// <summary>The chance of each kind of round, whose details are in the class of a similar name below.</summary>
    /// <remarks><see cref="Rounds.Draw"/> takes the first kind whose chance comes up, in this order: final lag, open elections, ballots,
    /// lagging witness, rivals, comeback. If none does, the round is a <see cref="Duel"/>. So raising one chance makes all later kinds
    /// rarer. For example, with three servers in part C, the 45 of <see cref="Round.Comeback"/> yields about 28 % of the rounds.</remarks>
    public static class Round
    {
        // A trial with a long log or many repeated steps ends with a lagging witness, which then has a lot to catch up on.
        public const int FinalLagPercent = 85;

        public const int Ballots = 10, BallotsWithSnapshots = 15;
        public const int LaggingWitness = 25, LaggingWitnessWithSnapshots = 60;

        // Only a group of more than three has a minority of two servers, in which one server can confirm the other's entries.
        public const int Rivals = 4, RivalsInALargeGroup = 40;
        public const int Comeback = 45;

        // Parts A and B are about votes and logs, so they get many of these rounds. From part C on, the other kinds find more bugs.
        public static int OpenElections(RaftSteps steps, int servers)
        {
            if (steps.HasCommands && steps.HasCrashes)
                return 3;
            return servers > 3 ? 30 : 10;
        }
    }

    /// <summary>The fault rates from which each round picks its <see cref="RoundStyle"/>.</summary>
    /// <remarks>These arrays hold chances. For example, half of the rounds pick 0 from <see cref="Twice"/>, and a quarter pick 80, which
    /// duplicates 80 % of the requests. Many values are 0, so that a round has few kinds of fault, and combines them more often.</remarks>
    public static class Style
    {
        // Large snapshots find bugs in solutions that send a snapshot in chunks, when a restart interrupts the transfer.
        public const int LargeSnapshots = 25, LargeSnapshotBytes = 9000, SmallSnapshotBytes = 16;

        public static readonly int[] RandomFaultsPerMille = [0, 0, 0, 0, 0, 0, 20]; // A generic fault, at each message, send or save.
        public static readonly int[] HoldRestPercents = [0, 0, 0, 0, 0, 4]; // At each message: it and the step's later messages are held.
        public static readonly int[] LateReplies = [0, 0, 0, 0, 0, 15, 40]; // At each reply: it and the step's later replies are held.
        public static readonly int[] Twice = [0, 0, 40, 80]; // A request arrives twice in a row.
        public static readonly int[] RacePercents = [0, 0, 0, 5]; // A disturbance overtakes a message that is about to arrive.
        public static readonly int[] MinorityPercents = [15, 40, 60, 75]; // A leader's command reaches only a minority.
        public static readonly int[] DisturbPercents = [0, 50, 100, 100, 100]; // A server is disturbed between two turns.
        public static readonly int[] CrashInStepPercents = [0, 20, 60, 60]; // A server crashes in the middle of a step.
        public static readonly int[] Restart = [0, 60, 60, 100, 100]; // A server restarts between two turns.
        public static readonly int[] OldRepliesPercents = [0, 30, 30, 90, 90]; // A leader or candidate gets its held replies.
        public static readonly int[] EqualCommandPercents = [0, 0, 50]; // A command comes from a small set, and so may repeat.

        // A count. With 0, services take snapshots only when a step tells them to.
        public static readonly int[] CommandsBetweenSnapshots = [0, 0, 0, 0, 1, 2];
    }

    /// <summary>The details of one election. They find second votes in a term, and votes that are counted in the wrong election.</summary>
    public static class Election
    {
        // The candidate is the first server of its side, and not a random one.
        public const int FirstOfTheSideRuns = 85;

        public const int
            OldLeaderLearnsTheTerm = 85, // A candidate that is an outdated leader first hears of the later term, and steps down.
            OldRepliesFirst = 20, // A candidate with held replies first begins an election in which these may arrive.
            OldRepliesFirstInPartA = 50,
            OneVoterAnswersOften = 15; // A single voter first answers several of the candidate's requests.

        // If a server crashes during the election, the chance that it is the witness and not the candidate.
        public const int WitnessMayCrash = 85;

        // The chance that a rival runs in the same term. Only among five or more servers can the loser get a vote besides its own.
        public const int Contested = 10, ContestedInALargeGroup = 50;
    }

    /// <summary>The rounds in which several candidates ask all servers at once. They find voters and candidates that confuse two rivals, or
    /// the loser with the winner.</summary>
    public static class OpenElection
    {
        public const int
            Interleaved = 35, // The vote requests are shuffled, instead of arriving candidate by candidate.
            RequestStaysHeld = 10, // A vote request or a first heartbeat is not delivered.
            RepliesArriveEarly = 15; // A request's sender gets its replies right away, and not only after all requests.

        public const int
            LogsConflict = 35, // Before an election, the logs get conflicting entries.
            CommandFirst = 80, // If they don't, only some logs get a command.
            WinnerIsHeard = 70, // After the election, the winner's first heartbeats are delivered.
            CommandBeforeHeartbeats = 50, // The winner accepts a command before those heartbeats arrive.
            WinnerGoesOn = 30; // The winner then sends all servers another heartbeat.

        public static readonly int[] Elections = [3, 4]; // The number of elections in the round.
    }

    /// <summary>What a leader does in its turn. This finds copies that are counted twice, too early, or in the wrong term.</summary>
    public static class Leading
    {
        public const int
            Command = 75, // The leader sends a command, and not a heartbeat.
            StopAfterCommit = 80, // The turn ends at the first commit, before heartbeats spread the entry.
            LastCommand = 60, // The leader gets one more command before the other side's turn.
            MinorityOfTwo = 60, // A command that must stay on a minority reaches one follower, and not none.
            WitnessMayCrash = 75; // A crash during the step hits the witness, and not the leader.

        public const int
            MinorityAnswersOften = 30, // The minority answers several requests for the same command.
            MinorityRestarts = 50, // One of those servers first restarts.
            OldRepliesAfterHeartbeat = 30; // The leader's held replies may arrive after a heartbeat, as they may after each command.

        // Extra commands before the actual one.
        public const int
            CommandInsideApply = 5, // The service will propose a command from inside Apply.
            LongCommandReaches = 50, // A long command reaches the same followers as the actual one, instead of being held.
            LongCommandsMax = 4; // The most long commands in a row.

        public static readonly int[] MovesPerTurn = [1, 1, 1, 2, 3]; // The commands or heartbeats in a turn.
        public static readonly int[] RetryCounts = [1, 2]; // How often a server resends its requests to a minority.
        public static readonly int[] EarlierCommands = [0, 0, 0, 0, 0, 0, 1, 2]; // Held commands just before the actual one.
        public static readonly int[] LongCommandBytes = [1000, 5000, 5000, 20_000];
    }

    /// <summary>The faults between and within steps (see <see cref="Disturbances"/>). They find state that is saved too late, or that is
    /// made wrong by an old message or by a wait in a handler.</summary>
    public static class Disturbing
    {
        // A disturbance, such as an old message or a rival's vote request, is aimed at one server, the victim.
        public const int
            AtWitnessPercent = 85, // The victim is the witness, and not a random server.
            RestartBetweenTwo = 50, // Style.Restart also applies between two disturbances.
            UsualOtherServer = 80, // The rival is the server that the round passes in, and not a random one.
            RaceAtTheReceiver = 60; // A disturbance just before a message arrives hits the receiver, and not the sender.

        // Some solutions await a short delay inside a handler. A stall keeps a server stuck there, with its work half done.
        public const int
            StallPercent = 8, // A step stalls its victim.
            StallIfItWaitsPercent = 40, // The same, once the solution has been seen to await such delays.
            CrashAtSave = 50, // A crash within a step comes right after a save, and not after just any send or other effect.
            DisturbWhileStalled = 70, // The stalled victim gets a disturbance.
            RestartAfterStall = 30; // The victim then restarts, even if it is no longer stuck.

        // The details of single disturbances.
        public const int
            CandidateRestartsFirst = 70, // A rival that leads is restarted, so that it can become a candidate.
            CandidateReachesOne = 50, // The rival's vote request reaches only the victim, and not a majority.
            TimeoutReachesNobody = 50, // When the victim times out, its requests are held, instead of reaching the rival.
            CommandReaches = 70; // A new command reaches the victim and the leader's side, instead of being held.

        public const int
            HeartbeatReaches = 80, // The leader's heartbeat reaches the victim, instead of being held.
            BacklogInOrder = 60, // A backlog (held requests of one type) arrives whole and in order, and not as a shuffled sample.
            BacklogIsAnswered = 75, // The backlog's sender then gets the replies.
            EarlierElectionsMax = 2; // The most elections with which the rival raises its term before the victim times out.

        // The chance that a disturbance is a snapshot, by situation.
        public const int
            VoteSnapshotPercent = 60, // In a round of ballots, which tests the memory of votes.
            EntrySnapshotPercent = 20, // Where the memory of log entries is tested.
            StallSnapshotPercent = 30; // While the victim is stalled.

        // When a long time passes, the leader's side keeps running (RunClocksPercent, for up to RunSecondsMax). Otherwise, only the
        // victim's clock jumps ahead, by up to SleepSecondsMax.
        public const int RunClocksPercent = 60, RunSecondsMax = 130, SleepSecondsMax = 7200;

        public static readonly int[] Times = [1, 1, 2, 4]; // The disturbances between two turns.
        public static readonly int[] EffectsBeforeCrash = [1, 1, 1, 2, 2, 3]; // The sends, saves and so on before a crash within a step.
        public static readonly int[] RecentMessages = [10, 30, 80]; // How far back to look for an old message.
        public static readonly int[] ShuffledRequests = [1, 2, 5]; // How many requests of a shuffled backlog arrive.
        public static readonly int[] CommandsAfterSnapshot = [0, 0, 0, 1, 2]; // The applied commands that a snapshot leaves out.
    }

    /// <summary>The rounds in which both sides compete for the witness's vote. They find votes that are forgotten, for example when a
    /// snapshot is saved.</summary>
    public static class Ballots
    {
        public const int
            WitnessLags = 40, // The witness misses the command before the elections.
            InTheLeadersTerm = 90; // The candidate runs in a term that already has a leader, and not in a new term.

        public static readonly int[] Turns = [2, 4, 6];
    }

    /// <summary>The rounds in which the sides get different entries. They find wrong comparisons of logs, and confirmed entries that are
    /// lost.</summary>
    public static class Duel
    {
        // A new entry and a rival's vote request race at the witness. This applies only to solutions that wait inside their handlers.
        public const int CommandDuringVote = 40;

        public static readonly int[] Turns = [3, 5, 8];
    }

    /// <summary>The rounds in which the witness falls behind one leader, and then gets the requests that it has missed. They find wrong
    /// next and match indexes, and snapshots that don't fit the log.</summary>
    public static class Lagging
    {
        public const int
            MinorityPercent = 10, // Replaces the round's pick from Style.MinorityPercents.
            AllTypesAtOnce = 15, // The witness is stalled, and gets a missed request of each type.
            AllTypesAtOnceIfItWaits = 60; // The same, once the solution has been seen to await delays inside its handlers.

        // After the witness has got missed requests.
        public const int
            Command = 85, // The leader sends a command, and not a heartbeat.
            HeartbeatPercent = 35, // The witness gets an extra heartbeat.
            Restart = 25, // The witness restarts.
            CompactPercent = 15; // Before the other side's turn, the witness restarts with nothing but a snapshot.

        public const int
            LongLogIsCommitted = 40, // The long log reaches all followers but the witness, and not nobody.
            ChallengeAfterLongLog = 30, // The other side gets a turn after the witness has begun to catch up on the long log.
            WitnessMissesCommand = 85; // Without a long log: a command reaches all followers but the witness.

        public const int
            RepeatedCommand = 55, // The step that a stress test repeats is a command, and not a heartbeat.
            RepeatedCommandReachesNobody = 50; // That command is held for all followers, and not just for the witness.

        // While the witness lags, a held heartbeat follows a command, and a command precedes a snapshot of the leader.
        public const int HeartbeatAfterCommand = 40, HeartbeatAfterLastCommand = 80, CommandBeforeSnapshot = 50;

        // Finds a leader that counts its failed calls to a follower. Only part B needs this: the parts with crashes have scripted scenarios
        // in which a server is down for a long time.
        public const int LongSilence = 15, SilenceSecondsMax = 60;

        public static readonly int[] MovesAfterBacklog = [0, 1, 1, 2]; // Commands or heartbeats after each type of missed request.
        public static readonly int[] HeartbeatsAfterLongLog = [1, 2, 4];
        public static readonly int[] MissedCommands = [1, 1, 2, 3];
        public static readonly int[] MissedSnapshots = [0, 1, 1, 1, 2];
    }

    /// <summary>The rounds in which a former leader's entries are replaced, and it may lead again. They find replaced entries that come
    /// back, and match indexes that are left over from an earlier term.</summary>
    public static class Comeback
    {
        public const int
            CommandFirst = 70, // The round begins with a command that reaches all servers.
            HasAlly = 70, // One follower, the ally, may get the entries that the former leader will lose. It needs four servers or more.
            AllyHearsHeartbeat = 50, // The former leader's heartbeat reaches the ally.
            AllyGetsRequest = 60; // The newest held message to the ally arrives.

        public const int
            SuccessorProposes = 85, // The successor gets commands of its own.
            AsManyAsWereLost = 30, // It gets as many as the former leader loses, and not just one.
            SuccessorReachesAll = 50, // The successor's heartbeat reaches all servers, and not just the former leader.
            FirstRequestsArriveLate = 25; // Held requests reach the former leader before that heartbeat.

        public const int
            StaysFollower = 70, // The former leader doesn't try to lead again.
            StaysFollowerInALargeGroup = 30, // The same among five or more servers.
            CompactPercent = 60; // As a follower, it restarts with nothing but a snapshot.

        public static readonly int[] LostCommands = [1, 2, 2, 3, 4, 7, 12, 12];
    }

    /// <summary>The rounds in which two servers with conflicting entries lead alternately. They find entries that are committed by counting
    /// copies of an earlier term, as in figure 8 of the Raft paper.</summary>
    public static class Rivals
    {
        public const int
            NewCommands = 55, // A re-elected leader gets commands of its new term, which reach a single follower.
            OnlyTheRivalHears = 65; // That follower is the rival, and not a random voter.

        public static readonly int[] Turns = [2, 3, 4];
        public static readonly int[] Commands = [1, 2, 3];

        // The first leader usually gets more entries than its successor, so that the longer log is not the newer log.
        public static readonly int[] OlderCommands = [1, 2, 2, 3];
        public static readonly int[] NewerCommands = [1, 1, 1, 2];
    }
}
