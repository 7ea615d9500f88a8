namespace Labs.RaftLab.Tests;

/// <summary>All probabilities of <see cref="RaftSearch"/>.</summary>
/// <remarks>A single number is a chance in percent, unless its name says otherwise. From a list, one value is drawn.</remarks>
internal static class Odds
{
    public static class Trial
    {
        // A server saves its whole log for each command, so the work grows with the square of this number.
        public const int RepetitionsMax = 1200;

        // A few trials aim a long time or long commands at the witness. They look for state that expires, and requests with a
        // limited size.
        public const int WithLongTimes = 6, WithLongTimesInPartA = 14, LongTimeInSuchATrial = 40;
        public const int WithLongCommands = 2, LongCommandsInSuchATrial = 60;

        // Commands that a solution may split, trim or decode wrongly when it saves them.
        public const int WithUnusualCommands = 10, UnusualInSuchATrial = 40;

        // Entries that fill several batches, and are then sent, replaced or committed under the usual faults.
        public const int LongLogNow = 35, LongLogMax = 200;

        public static readonly int[] Rounds = [1, 3, 4, 5];

        // Part B has the fewest trials, and part D the most.
        public static int WithLongLog(RaftSteps steps) => steps switch { { HasSnapshots: true } => 2, { HasCrashes: true } => 3, _ => 6 };

        // A large trial costs as much as twenty others. Part A has little that can grow, and part D has many trials.
        public static int Large(char part) => part switch { 'A' => 2, 'D' => 2, _ => 5 };
    }

    public static class Ending
    {
        public const int Quiet = 25, WithoutMinority = 18, BadLinks = 4;

        // Finds a server that keeps its log for a lagging follower, and so never sends a snapshot.
        public const int NeededSnapshot = 1;

        // This ending costs as much as a staged scenario. The searches with few trials need a larger share.
        public static int Healthy(char part) => part switch { 'A' => 3, 'B' => 6, 'C' => 1, 'D' => 2, _ => 12 };
    }

    /// <summary>The kind of a round. Each chance applies if none before it was taken.</summary>
    public static class Round
    {
        // Many repetitions matter most while a follower misses them.
        public const int LargeLag = 85;
        public const int Ballots = 10, BallotsWithSnapshots = 15;
        public const int LaggingWitness = 25, LaggingWitnessWithSnapshots = 60;

        // Only a group of more than three has a minority of two servers, in which one can confirm the other's entries.
        public const int Rivals = 4, RivalsInALargeGroup = 40;
        public const int Comeback = 45;

        // Parts A and B are about votes and logs. In the later parts, the other rounds find more.
        public static int OpenElections(RaftSteps steps, int servers)
        {
            if (steps.HasCommands && steps.HasCrashes)
                return 3;
            return servers > 3 ? 30 : 10;
        }
    }

    /// <summary>The values from which each round draws its <see cref="RoundStyle"/>. Many are 0, so that the other faults of a
    /// round meet more often.</summary>
    public static class Style
    {
        // Large snapshots find transfers in chunks that a restart interrupts.
        public const int LargeSnapshots = 25, LargeSnapshotBytes = 9000, SmallSnapshotBytes = 16;

        public static readonly int[] RandomFaultsPerMille = [0, 0, 0, 0, 0, 0, 20];
        public static readonly int[] CutShort = [0, 0, 0, 0, 0, 4];
        public static readonly int[] LateReplies = [0, 0, 0, 0, 0, 15, 40];
        public static readonly int[] Twice = [0, 0, 40, 80];
        public static readonly int[] Race = [0, 0, 0, 5];
        public static readonly int[] Minority = [15, 40, 60, 75];
        public static readonly int[] Disturb = [0, 50, 100, 100, 100];
        public static readonly int[] CrashInStep = [0, 20, 60, 60];
        public static readonly int[] Restart = [0, 60, 60, 100, 100];
        public static readonly int[] OldReplies = [0, 30, 30, 90, 90];
        public static readonly int[] EqualCommands = [0, 0, 50];
        public static readonly int[] CommandsBetweenSnapshots = [0, 0, 0, 0, 1, 2];
    }

    /// <summary>Finds second votes in a term, and votes that are counted in the wrong election.</summary>
    public static class Election
    {
        public const int FirstOfTheSideRuns = 85;
        public const int OldLeaderLearnsTheTerm = 85, OldRepliesFirst = 20, OldRepliesFirstInPartA = 50, OneVoterAnswersOften = 15;
        public const int WitnessMayCrash = 85;

        // Only among five or more servers can the loser get a vote besides its own.
        public const int Contested = 10, ContestedInALargeGroup = 50;
    }

    /// <summary>Finds voters and candidates that confuse two rivals, or the loser with the winner.</summary>
    public static class OpenElection
    {
        public const int Interleaved = 35, RequestStaysHeld = 10, RepliesArriveEarly = 15;
        public const int LogsConflict = 35, CommandFirst = 80, WinnerIsHeard = 70, CommandBeforeHeartbeats = 50, WinnerGoesOn = 30;

        public static readonly int[] Elections = [3, 4];
    }

    /// <summary>Finds copies that are counted twice, too early, or in the wrong term.</summary>
    public static class Leading
    {
        public const int Command = 75, StopAfterCommit = 80, LastCommand = 60, MinorityOfTwo = 60, WitnessMayCrash = 75;
        public const int MinorityAnswersOften = 30, MinorityRestarts = 50, OldRepliesAfterHeartbeat = 30;
        public const int CommandInsideApply = 5, LongCommandReaches = 50, LongCommandsMax = 4;

        public static readonly int[] Moves = [1, 1, 1, 2, 3];
        public static readonly int[] Retries = [1, 2];
        public static readonly int[] EarlierCommands = [0, 0, 0, 0, 0, 0, 1, 2];
        public static readonly int[] LongCommandBytes = [1000, 5000, 5000, 20_000];
    }

    /// <summary>Finds state that is saved too late, or that an old message or a wait in a handler makes wrong.</summary>
    public static class Disturbing
    {
        public const int Witness = 85, RestartBetweenTwo = 50, UsualOtherServer = 80, RaceAtTheReceiver = 60;
        public const int Stall = 8, StallIfItWaits = 40, CrashAtSave = 50, DisturbWhileStalled = 70, RestartAfterStall = 30;
        public const int CandidateRestartsFirst = 70, CandidateReachesOne = 50, TimeoutReachesNobody = 50, CommandReaches = 70;
        public const int HeartbeatReaches = 80, BacklogInOrder = 60, BacklogIsAnswered = 75, EarlierElectionsMax = 2;
        public const int SnapshotAtVotes = 60, SnapshotAtEntries = 20, SnapshotAtWaits = 30;
        public const int LeaderGoesOn = 60, RunSecondsMax = 130, SleepSecondsMax = 7200;

        public static readonly int[] Times = [1, 1, 2, 4];
        public static readonly int[] EffectsBeforeCrash = [1, 1, 1, 2, 2, 3];
        public static readonly int[] RecentMessages = [10, 30, 80];
        public static readonly int[] ShuffledRequests = [1, 2, 5];
        public static readonly int[] CommandsAfterSnapshot = [0, 0, 0, 1, 2];
    }

    /// <summary>Finds votes that are lost, also by the save of a snapshot.</summary>
    public static class Ballots
    {
        public const int WitnessLags = 40, InTheLeadersTerm = 90;

        public static readonly int[] Turns = [2, 4, 6];
    }

    /// <summary>Finds wrong comparisons of logs, and confirmed entries that are lost.</summary>
    public static class Duel
    {
        public const int CommandDuringVote = 40;

        public static readonly int[] Turns = [3, 5, 8];
    }

    /// <summary>Finds wrong next and match indexes, and snapshots that don't fit the log.</summary>
    public static class Lagging
    {
        public const int Minority = 10, AllTypesAtOnce = 15, AllTypesAtOnceIfItWaits = 60;
        public const int Command = 85, Heartbeat = 35, Restart = 25, Compact = 15;
        public const int LongLogIsCommitted = 40, ChallengeAfterLongLog = 30, WitnessMissesCommand = 85;
        public const int RepeatedCommand = 55, RepeatedCommandReachesNobody = 50;
        public const int HeartbeatAfterCommand = 40, HeartbeatAfterLastCommand = 80, CommandBeforeSnapshot = 50;

        // A leader that counts its lost calls. The parts with crashes have staged scenarios in which a server is down for long.
        public const int LongSilence = 15, SilenceSecondsMax = 60;

        public static readonly int[] Moves = [0, 1, 1, 2];
        public static readonly int[] HeartbeatsAfterLongLog = [1, 2, 4];
        public static readonly int[] MissedCommands = [1, 1, 2, 3];
        public static readonly int[] MissedSnapshots = [0, 1, 1, 1, 2];
    }

    /// <summary>Finds replaced entries that come back, and match indexes of an earlier leadership.</summary>
    public static class Comeback
    {
        public const int CommandFirst = 70, HasAlly = 70, AllyHearsHeartbeat = 50, AllyGetsRequest = 60;
        public const int SuccessorProposes = 85, AsManyAsWereLost = 30, SuccessorReachesAll = 50, FirstRequestsArriveLate = 25;
        public const int StaysFollower = 70, StaysFollowerInALargeGroup = 30, Compact = 60;

        public static readonly int[] LostCommands = [1, 2, 2, 3, 4, 7, 12, 12];
    }

    /// <summary>Finds entries that are committed by counts of another term, as in figure 8 of the paper.</summary>
    public static class Rivals
    {
        public const int NewCommands = 55, OnlyTheRivalHears = 65;

        public static readonly int[] Turns = [2, 3, 4];
        public static readonly int[] Commands = [1, 2, 3];

        // The older entries are mostly more, so the longer log is not the newer one.
        public static readonly int[] OlderCommands = [1, 2, 2, 3];
        public static readonly int[] NewerCommands = [1, 1, 1, 2];
    }
}
