namespace Labs.RaftLab.Tests;

/// <summary>The tuning of <see cref="RaftSearch"/>, the randomized test of parts A to D: how often it sets up each situation and
/// fault.</summary>
/// <remarks>
/// <para>A single number is a chance in percent, unless its name has another unit or ends in <c>Max</c>. From an array, one value is picked
/// at random, so a repeated value is more likely. Arrays hold counts or sizes, except in <see cref="Style"/>.</para>
/// <para>A trial consists of a few <see cref="Rounds"/>. In most rounds, two sides take <i>turns</i> at leading, and both need one shared
/// server, the <i>witness</i>, for a majority. All clocks are stopped, and a message is <i>held</i> unless a step lets it <i>reach</i> its
/// receiver. The lab's parts are A (elections), B (commands, without crashes), C (crashes) and D (snapshots).</para>
/// <para>Most groups say which bugs they help to find. Lowering a value can let such a bug slip through. Any change also alters the trials
/// that seeds generate, so set <c>ChangedIn</c> to the next release on the affected <see cref="SearchScenarios"/>. The searches of the
/// optional parts E to G use some of the values in <see cref="Trial"/>, <see cref="Ending"/>, <see cref="Style"/> and
/// <see cref="Election"/> too.</para>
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
        // is the chance to create it at each opportunity.
        public const int LongLogNowPercent = 35, LongLogMax = 200;

        public static readonly int[] Rounds = [1, 3, 4, 5];

        // Part B has the fewest trials, and so needs the largest share. Part D has the most.
        public static int WithLongLog(RaftSteps steps) => steps switch { { HasSnapshots: true } => 2, { HasCrashes: true } => 3, _ => 6 };

        // The share of the trials that become stress tests. Each costs as much as twenty other trials. Part A has little that can grow, and
        // part D has many trials.
        public static int LargePercent(char part) => part switch { 'A' => 2, 'D' => 2, _ => 5 };
    }

    /// <summary>The shares of the trials that have an extra check of progress after their faults.</summary>
    public static class Ending
    {
        // Progress without any new command, while a minority stays unavailable, and over slow or lossy links. A trial has at most one of
        // these three checks, so their sum must not exceed 100.
        public const int Quiet = 25, WithoutMinority = 18, BadLinksPercent = 4;

        // Finds a server that keeps its log for a lagging follower, and so never sends a snapshot.
        public const int ForceSnapshotPercent = 1;

        // Checks that the recovered servers meet the same limits for time and messages as fresh servers. This costs as much as a scripted
        // scenario. The searches with few trials need a larger share.
        public static int HealthyPercent(char part) => part switch { 'A' => 3, 'B' => 6, 'C' => 1, 'D' => 2, _ => 12 };
    }

    /// <summary>The chance of each kind of round. Each kind has a group of its own below, which describes it.</summary>
    /// <remarks><see cref="Rounds.Draw"/> tries the kinds in a fixed order, so each chance applies only if no earlier kind was chosen. A
    /// round that gets none of these kinds is a <see cref="Duel"/>.</remarks>
    public static class Round
    {
        // The chance that a trial with a long log or many repetitions ends with a lagging witness, because both matter most while a
        // follower misses them.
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

    /// <summary>The chances from which each round picks its <see cref="RoundStyle"/>, which explains them. Many are 0, so that a round has
    /// few kinds of fault, and combines them more often.</summary>
    public static class Style
    {
        // Large snapshots find bugs in solutions that send a snapshot in chunks, when a restart interrupts the transfer.
        public const int LargeSnapshots = 25, LargeSnapshotBytes = 9000, SmallSnapshotBytes = 16;

        // The chance, in thousandths, of one of the framework's generic faults at each message or effect (such as a save).
        public static readonly int[] RandomFaultsPerMille = [0, 0, 0, 0, 0, 0, 20];
        public static readonly int[] HoldRestPercents = [0, 0, 0, 0, 0, 4];
        public static readonly int[] LateReplies = [0, 0, 0, 0, 0, 15, 40];
        public static readonly int[] Twice = [0, 0, 40, 80];
        public static readonly int[] RacePercents = [0, 0, 0, 5];
        public static readonly int[] MinorityPercents = [15, 40, 60, 75];
        public static readonly int[] DisturbPercents = [0, 50, 100, 100, 100];
        public static readonly int[] CrashInStepPercents = [0, 20, 60, 60];
        public static readonly int[] Restart = [0, 60, 60, 100, 100];
        public static readonly int[] OldRepliesPercents = [0, 30, 30, 90, 90];
        public static readonly int[] EqualCommandPercents = [0, 0, 50];

        // A count. With 0, services take snapshots only when a step tells them to.
        public static readonly int[] CommandsBetweenSnapshots = [0, 0, 0, 0, 1, 2];
    }

    /// <summary>The details of one election. They find second votes in a term, and votes that are counted in the wrong election.</summary>
    public static class Election
    {
        // The candidate is the first server of its side, and not a random one.
        public const int FirstOfTheSideRuns = 85;

        // OldLeaderLearnsTheTerm: a replaced leader that is chosen as the candidate first hears of the later term, and so steps down.
        // OldRepliesFirst: a candidate with held replies first begins an election in which these may arrive.
        // OneVoterAnswersOften: a single voter first answers several of the candidate's requests.
        public const int OldLeaderLearnsTheTerm = 85, OldRepliesFirst = 20, OldRepliesFirstInPartA = 50, OneVoterAnswersOften = 15;

        // If a server crashes during the election, the chance that it is the witness and not the candidate.
        public const int WitnessMayCrash = 85;

        // The chance that a rival runs in the same term. Only among five or more servers can the loser get a vote besides its own.
        public const int Contested = 10, ContestedInALargeGroup = 50;
    }

    /// <summary>The rounds in which several candidates ask all servers at once. They find voters and candidates that confuse two rivals, or
    /// the loser with the winner.</summary>
    public static class OpenElection
    {
        // Interleaved: the vote requests are shuffled, instead of arriving candidate by candidate.
        // RepliesArriveEarly: a candidate gets its replies right after a vote request was delivered, and not only after all requests.
        public const int Interleaved = 35, RequestStaysHeld = 10, RepliesArriveEarly = 15;

        // Before an election, the logs get conflicting entries (LogsConflict), or else only some logs get a command (CommandFirst).
        // After it, the winner's first heartbeats arrive (WinnerIsHeard), and it may send another round of them (WinnerGoesOn).
        public const int LogsConflict = 35, CommandFirst = 80, WinnerIsHeard = 70, CommandBeforeHeartbeats = 50, WinnerGoesOn = 30;

        public static readonly int[] Elections = [3, 4];
    }

    /// <summary>What a leader does in its turn. This finds copies that are counted twice, too early, or in the wrong term.</summary>
    public static class Leading
    {
        // Command: the leader sends a command, and not a heartbeat.
        // StopAfterCommit: the turn ends at the first commit, before heartbeats spread the entry.
        // LastCommand: the leader gets one more command before the other side's turn.
        // MinorityOfTwo: a command that must stay on a minority reaches one follower, and not none.
        // WitnessMayCrash: a crash during the step hits the witness, and not the leader.
        public const int Command = 75, StopAfterCommit = 80, LastCommand = 60, MinorityOfTwo = 60, WitnessMayCrash = 75;

        // MinorityAnswersOften: the minority answers several requests for the same command.
        // MinorityRestarts: one of those servers first restarts.
        // OldRepliesAfterHeartbeat: the leader's held replies may arrive after a heartbeat, as they may after each command.
        public const int MinorityAnswersOften = 30, MinorityRestarts = 50, OldRepliesAfterHeartbeat = 30;

        // Extra commands before the actual one: a command that the service proposes from inside Apply, and long commands.
        public const int CommandInsideApply = 5, LongCommandReaches = 50, LongCommandsMax = 4;

        // MovesPerTurn: the commands or heartbeats in a turn. RetryCounts: how often a server resends its requests to a minority.
        // EarlierCommands: the commands that reach nobody, just before the actual one.
        public static readonly int[] MovesPerTurn = [1, 1, 1, 2, 3];
        public static readonly int[] RetryCounts = [1, 2];
        public static readonly int[] EarlierCommands = [0, 0, 0, 0, 0, 0, 1, 2];
        public static readonly int[] LongCommandBytes = [1000, 5000, 5000, 20_000];
    }

    /// <summary>The faults between and within steps (see <see cref="Disturbances"/>). They find state that is saved too late, or that is
    /// made wrong by an old message or by a wait in a handler.</summary>
    public static class Disturbing
    {
        // A disturbance, such as an old message or a rival's vote request, is aimed at one server, the victim.
        // AtWitnessPercent: the victim is the witness, and not a random server.
        // RestartBetweenTwo: the victim may restart between two disturbances.
        // UsualOtherServer: the rival is the server that the round suggests, and not a random one.
        // RaceAtTheReceiver: a disturbance just before a message arrives hits the receiver, and not the sender.
        public const int AtWitnessPercent = 85, RestartBetweenTwo = 50, UsualOtherServer = 80, RaceAtTheReceiver = 60;

        // To stall a server is to keep it stuck in any short wait inside its handlers. "IfItWaits" applies to solutions with such waits.
        // CrashAtSave: a crash within a step comes right after a save, and not after just any effect, such as a send.
        public const int StallPercent = 8, StallIfItWaitsPercent = 40, CrashAtSave = 50, DisturbWhileStalled = 70, RestartAfterStall = 30;

        // The details of single disturbances. A backlog consists of held requests of one type to the victim.
        public const int CandidateRestartsFirst = 70, CandidateReachesOne = 50, TimeoutReachesNobody = 50, CommandReaches = 70;
        public const int HeartbeatReaches = 80, BacklogInOrder = 60, BacklogIsAnswered = 75, EarlierElectionsMax = 2;

        // The share of snapshots among the disturbances, if the victim must remember a vote, must remember entries, or is stalled.
        public const int VoteSnapshotPercent = 60, EntrySnapshotPercent = 20, StallSnapshotPercent = 30;

        // When a long time passes, the leader's side keeps running (RunClocksPercent, for up to RunSecondsMax). Otherwise, only the
        // victim's clock jumps ahead, by up to SleepSecondsMax.
        public const int RunClocksPercent = 60, RunSecondsMax = 130, SleepSecondsMax = 7200;

        // Times: the disturbances between two turns. EffectsBeforeCrash: the sends, saves and other effects before a crash within a step.
        // RecentMessages: how far back to look for an old message. ShuffledRequests: how many requests of a shuffled backlog arrive.
        // CommandsAfterSnapshot: the applied commands that a snapshot leaves out.
        public static readonly int[] Times = [1, 1, 2, 4];
        public static readonly int[] EffectsBeforeCrash = [1, 1, 1, 2, 2, 3];
        public static readonly int[] RecentMessages = [10, 30, 80];
        public static readonly int[] ShuffledRequests = [1, 2, 5];
        public static readonly int[] CommandsAfterSnapshot = [0, 0, 0, 1, 2];
    }

    /// <summary>The rounds in which both sides compete for the witness's vote. They find votes that are forgotten, for example when a
    /// snapshot is saved.</summary>
    public static class Ballots
    {
        // WitnessLags: the witness misses the command before the elections.
        // InTheLeadersTerm: the candidate runs in a term that already has a leader, and not in a new term.
        public const int WitnessLags = 40, InTheLeadersTerm = 90;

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
        // MinorityPercent replaces the value in the round's RoundStyle.
        // AllTypesAtOnce: the witness is stalled, and gets a request of each type.
        public const int MinorityPercent = 10, AllTypesAtOnce = 15, AllTypesAtOnceIfItWaits = 60;

        // After the missed requests, the leader sends a command instead of a heartbeat (Command), or an extra heartbeat to the witness
        // (HeartbeatPercent). The witness restarts (Restart), or restarts with nothing but a snapshot (CompactPercent).
        public const int Command = 85, HeartbeatPercent = 35, Restart = 25, CompactPercent = 15;

        // ChallengeAfterLongLog: the other side gets a turn after the witness has begun to catch up on the long log.
        public const int LongLogIsCommitted = 40, ChallengeAfterLongLog = 30, WitnessMissesCommand = 85;

        // RepeatedCommand: the step that a stress test repeats is a command, and not a heartbeat.
        public const int RepeatedCommand = 55, RepeatedCommandReachesNobody = 50;
        public const int HeartbeatAfterCommand = 40, HeartbeatAfterLastCommand = 80, CommandBeforeSnapshot = 50;

        // Finds a leader that counts its failed calls to a follower. Only part B needs this: the parts with crashes have scripted scenarios
        // in which a server is down for a long time.
        public const int LongSilence = 15, SilenceSecondsMax = 60;

        // MovesAfterBacklog: the leader's commands or heartbeats after the witness has got the missed requests of one type.
        public static readonly int[] MovesAfterBacklog = [0, 1, 1, 2];
        public static readonly int[] HeartbeatsAfterLongLog = [1, 2, 4];
        public static readonly int[] MissedCommands = [1, 1, 2, 3];
        public static readonly int[] MissedSnapshots = [0, 1, 1, 1, 2];
    }

    /// <summary>The rounds in which a former leader's entries are replaced, and it may lead again. They find replaced entries that come
    /// back, and match indexes that are left over from an earlier term.</summary>
    public static class Comeback
    {
        // An ally is the one follower that may get the entries that the former leader will lose.
        public const int CommandFirst = 70, HasAlly = 70, AllyHearsHeartbeat = 50, AllyGetsRequest = 60;

        // AsManyAsWereLost: the successor gets as many commands as the former leader loses, and not just one.
        // FirstRequestsArriveLate: held requests reach the former leader before the successor's heartbeat.
        // StaysFollower: the former leader doesn't lead again. CompactPercent: it then restarts with nothing but a snapshot.
        public const int SuccessorProposes = 85, AsManyAsWereLost = 30, SuccessorReachesAll = 50, FirstRequestsArriveLate = 25;
        public const int StaysFollower = 70, StaysFollowerInALargeGroup = 30, CompactPercent = 60;

        public static readonly int[] LostCommands = [1, 2, 2, 3, 4, 7, 12, 12];
    }

    /// <summary>The rounds in which two servers with conflicting entries lead alternately. They find entries that are committed by counting
    /// copies of an earlier term, as in figure 8 of the Raft paper.</summary>
    public static class Rivals
    {
        // NewCommands: a re-elected leader gets commands of its new term, which reach a single follower.
        // OnlyTheRivalHears: that follower is the rival, and not a random voter.
        public const int NewCommands = 55, OnlyTheRivalHears = 65;

        public static readonly int[] Turns = [2, 3, 4];
        public static readonly int[] Commands = [1, 2, 3];

        // The first leader usually gets more entries than its successor, so that the longer log is not the newer log.
        public static readonly int[] OlderCommands = [1, 2, 2, 3];
        public static readonly int[] NewerCommands = [1, 1, 1, 2];
    }
}
