namespace Labs.Testing;

/// <summary>The main probabilities with which the scenarios of a declaration draw, in percent unless the name says otherwise.</summary>
/// <remarks>From a list, one value is drawn. <see cref="ClientOdds"/> has those of the keys, the texts and the clients' messages. Many more
/// are literals in the moves and strategies.</remarks>
internal static class DeclaredOdds
{
    // The numbers of trials that are suggested for lab.json.
    public const int TrialsWithoutFaults = 30;
    public const int TrialsOfOneFault = 50;
    public const int TrialsOfAllFaults = 100;
    public const int TrialsOfSearch = 500;

    // Operations that a large trial repeats don't count, because they don't overlap.
    public const int OperationsMax = 70;

    // A call with an old version or receipt must be refused, but only the others make progress.
    public const int NewestResult = 70;
    public const int LearnFirst = 85;

    // Operations that the model hardly ever lets change the state are drawn only in this way.
    public const int AnyOperation = 15;

    // A transfer to the same account is a classic.
    public const int SameKeyTwice = 10;

    // Finds tables of clients that overflow, and numbers of clerks that collide.
    public const int Crowd = 10;
    public const int CrowdMax = 500;

    // Transfers in chunks or batches, of which one is lost, late or repeated.
    public const int Filled = 3;
    public const int FillMax = 150;

    // Faults during the start find few bugs, and delay everything else.
    public const int WaitForFirstAnswer = 90;

    // The trials in which faults are the rule, and their lengths.
    public const int Dense = 25;
    public const int DenseWithAllFaults = 55;
    public const int DenseCallsMax = 50;
    public const int StormStepsMax = 150;
    public const int StormMessagesMax = 1500;
    public const int ChurnSteps = 50;
    public const int ChurnFaultsMax = 150;
    public const int PartialWrites = 20;

    // The trials in which two stresses meet in a calm run. After this number of events, such a trial begins no further pair.
    public const int PairsOfService = 20;
    public const int PairsOfProtocol = 35;
    public const int EventsOfPairs = 1500;
    public const int SecondDuringFirst = 75;
    public const int SecondOnSameNode = 40;
    public const int StressDuringWork = 35;

    public const int RoundsMax = 3;
    public const int MovesMax = 6;

    // Most faults hit the server that has answered last, which is usually a leader, a primary, a head or a tail.
    public const int HitsBusiest = 70;

    // A deposed server keeps some of its peers, or its last replies are held, so that it learns of the change only later.
    public const int KeepsSomePeers = 40;
    public const int LosesOnlyGiven = 40;
    public const int HoldLastReply = 70;

    // The others can go on sooner if the client doesn't first try the deposed server.
    public const int WriterLeaves = 60;

    public const int RecoveryAfterRound = 70;

    // What the clients were told must survive on the disks, and on the other servers.
    public const int RestartAtEnd = 40;

    // No server runs for long between two restarts, so a counter that begins at each start stays small.
    public const int RestartOften = 8;
    public const int RestartsMax = 8;

    public const int WithoutServers = 35;
    public const int Quiet = 10;
    public const int BadLinks = 5;
    public const int HealthyAgain = 15;
    public const int Large = 10;

    // Finds state that expires.
    public const int SleepSecondsMax = 1000;

    // Operations that begin in the middle of other work. The scenario with concurrent clients has nothing else.
    public static readonly int[] RaceWithoutFaults = [10, 30, 70];

    // A later pair can repair the damage of an earlier one, so some trials have only a few.
    public static readonly int[] PairsInTrial = [1, 3, 6, 6];

    // The work for which a long stress lasts.
    public static readonly int[] EventsOfLongTime = [1000, 1500, 2500, 5000];

    // Finds servers that take equal requests of two clients for one.
    public static readonly int[] SameCallAgain = [0, 0, 15, 40];

    // A scenario with one kind of fault must have some.
    public static readonly int[] FaultsPerMilleOfOneKind = [20, 50, 150];

    // A fault strikes at one of the first points of an operation.
    public static readonly int[] StrikePointsMax = [3, 8, 20];

    // The share of the operations that only observe.
    public static readonly int[] Observers = [25, 45, 60];

    // The number of times that the busiest server is replaced at the end.
    public static readonly int[] Failovers = [0, 0, 1, 2];
}
