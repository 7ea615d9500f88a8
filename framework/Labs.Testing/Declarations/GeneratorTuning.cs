namespace Labs.Testing;

/// <summary>The probabilities and limits with which Labs makes up random tests for a lab whose author has only described the
/// system.</summary>
/// <remarks>
/// <para>A trial warms up, then runs a main part, and ends with failovers, restarts and checks. <see cref="PlanGenerator"/>
/// picks one <i>strategy</i> for the main part, usually in this order:</para>
/// <list type="number">
/// <item>Pairs, if the scenario allows it: two things go wrong together in an otherwise calm run
/// (<see cref="ServicePairsPercent"/>).</item>
/// <item>Otherwise a dense strategy, such as Storm or Churn, which injects faults all the time (<see cref="DensePercent"/>).</item>
/// <item>Otherwise Rounds, which mixes the clients' calls with a few rounds of faults.</item>
/// </list>
/// <para>The <i>final search</i> is the last and hardest scenario. It makes some trials <i>large</i>: they repeat steps many times, for
/// example, or let hours pass.</para>
/// <para>The values are heuristics: more trials of one kind leave fewer for the bugs that other kinds find. A "chance" or "share" is in
/// percent, whether or not its name says so. From an array, one value is picked at random, so a value that is listed twice is twice as
/// likely. <see cref="ClientTuning"/> and the subclasses of <see cref="Moves"/> have further values.</para>
/// <para>Nearly any change here alters the steps that a seed produces. Then raise <see cref="Release.SameDeclaredPlansSince"/>, and run
/// <c>.ci/long --only declared</c>, which checks that correct solutions still pass and that most planted bugs are still found.</para>
/// </remarks>
internal static class GeneratorTuning
{
    // The number of trials that Labs suggests for each kind of scenario in lab.json.
    public const int TrialsWithoutFaults = 30;
    public const int TrialsOfOneFault = 50;
    public const int TrialsOfAllFaults = 100;
    public const int TrialsOfSearch = 500;

    // The limit on operations per trial. The repetitions of a large trial don't count, because they run one at a time.
    public const int OperationsMax = 70;

    // For calls that take an earlier result, such as a version or receipt: the chance to use the newest result, and the chance to fetch a
    // fresh one first. Stale results test that the call is refused, but only fresh ones let the trial make progress.
    public const int NewestResultPercent = 70;
    public const int FetchFirstPercent = 85;

    // Operations usually come from a list of reads or a list of effective writes. This is the chance to pick from all operations instead,
    // which is the only way to get an update that hardly ever changes the state.
    public const int AnyOperationPercent = 15;

    // The chance that a call with two keys gets the same key twice. A transfer from an account to itself is a classic source of bugs.
    public const int SameKeyTwicePercent = 10;

    // The share of the final search's trials in which a client retries only after a "crowd" of other writes, and the most writes in that
    // crowd. This finds tables of clients that overflow, and client IDs that collide.
    public const int CrowdPercent = 10;
    public const int CrowdMax = 500;

    // The share of the final search's trials in which a server must catch up on many writes, and the most writes. This finds bugs in
    // transfers by chunks or batches, when one piece is lost, late or repeated.
    public const int BacklogPercent = 3;
    public const int BacklogWritesMax = 150;

    // The chance to await one write before any fault, because faults during startup find few bugs and delay everything else.
    public const int WaitForFirstAnswer = 90;

    // The chance of a "dense" strategy, which injects faults all the time. The second value is for a service's scenarios with all faults.
    public const int DensePercent = 25;
    public const int DenseWithAllFaults = 55;

    // Once a trial has this many calls, the Storm strategy ends, and the Pairs strategy begins no further pair.
    public const int DenseCallsMax = 50;

    // Storm delays, loses and duplicates many messages: the limits on its steps, and on the messages that it considers for a fault.
    public const int StormStepsMax = 150;
    public const int StormMessagesMax = 1500;

    // Churn makes links and servers fail again and again: its number of steps, and the limit on the faults that messages trigger. It also
    // delays up to StormMessagesMax messages.
    public const int ChurnSteps = 50;
    public const int ChurnFaultsMax = 150;

    // The number of rounds of the PartialWrites strategy, most of which let a write reach only some servers.
    public const int PartialWriteCount = 20;

    // The chance of the Pairs strategy, which combines two stresses (faults or loads) at a time in an otherwise calm run.
    public const int ServicePairsPercent = 20;
    public const int ProtocolPairsPercent = 35;

    // Once the simulator has run this many events, Pairs begins no further pair.
    public const int PairEventsMax = 1500;

    // In Pairs: the chances that the second stress overlaps the first, that it hits the same node, and that a node's fault begins mid-call.
    public const int SecondDuringFirst = 75;
    public const int SecondOnSameNode = 40;
    public const int StressDuringWork = 35;

    // The usual strategy, Rounds: the most rounds in a trial, and the most moves (patterns of steps) in a round with faults. A round
    // without faults has from MovesMax to four times as many.
    public const int RoundsMax = 3;
    public const int MovesMax = 6;

    // Most faults hit the server that seems most important. In a service, that is the server that answered last, which is usually a leader,
    // a primary, or the head or tail of a chain.
    public const int TargetLeaderPercent = 70;

    // The next four values apply when a leader is cut off so that the others replace it. The chance to cut it off from only some peers.
    public const int KeepsSomePeers = 40;

    // The chance to cut the old leader off only from the nodes whose code is given with the lab, such as a master.
    public const int LosesOnlyGiven = 40;

    // The chance to hold back a reply that is already on its way to the server, so that it arrives after the server has been replaced.
    public const int HoldLastReply = 70;

    // The chance that the next client to write also loses its link to the old leader, so that the client finds the new leader sooner.
    public const int WriterLeaves = 60;

    // The chance, for each node, that its faults end after a round.
    public const int RecoveryAfterRound = 70;

    // The chance to restart all servers at the end, because acknowledged changes must survive on the disks.
    public const int RestartAtEndPercent = 40;

    // The chance of a series of such restarts, and its greatest length. No server runs for long in between, so a counter that begins anew
    // at each start stays small.
    public const int RestartOftenPercent = 8;
    public const int RestartsMax = 8;

    // The shares of trials with each extra check for progress at the end (see SearchEndings): with some servers unavailable, after an idle
    // period, over bad links, and against the limits for a fault-free run.
    public const int ServersAwayPercent = 35;
    public const int QuietEndingPercent = 10;
    public const int BadLinksPercent = 5;
    public const int HealthyAgainPercent = 15;

    // The share of the final search's trials that are picked to be large.
    public const int LargeTrialPercent = 10;

    // The longest time for which all nodes are paused together. This finds state that expires.
    public const int SleepSecondsMax = 1000;

    // In a fault-free scenario with concurrent clients: the chance, at each point, to begin another operation that races with the work in
    // progress. A "point" is a moment just before a message arrives, or just after a node has sent or saved something.
    public static readonly int[] RaceWithoutFaults = [10, 30, 70];

    // The number of pairs of stresses in a trial. A later pair can repair the damage of an earlier one, so some trials have only a few.
    public static readonly int[] PairsInTrial = [1, 3, 6, 6];

    // In Pairs, a long stress lasts until the simulator has run roughly this many events, so quiet servers get more virtual time.
    public static readonly int[] EventsOfLongTime = [1000, 1500, 2500, 5000];

    // The chance to reuse the arguments of a recent call. This finds servers that mistake equal requests of two clients for duplicates.
    public static readonly int[] SameCallAgain = [0, 0, 15, 40];

    // The rate of faults in a scenario whose only fault is lost, late or duplicated messages. It is never 0, or the trial might have none.
    public static readonly int[] FaultsPerMilleOfOneKind = [20, 50, 150];

    // How deep into an operation a fault can strike, counted in points. If 8 is picked, the fault comes at any of the next 8 points.
    public static readonly int[] StrikePointsMax = [3, 8, 20];

    // The share of operations that inspect the state, as opposed to changing it.
    public static readonly int[] ObserverPercents = [25, 45, 60];

    // How many times the most important server is taken away at the end of a trial.
    public static readonly int[] FailoverCounts = [0, 0, 1, 2];
}
