using System.Diagnostics;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// A change must keep this rule: a stored seed gives the same trial as before. Each await that has to wait is an event of the simulation. So
// don't add or move an await, extract an async method, or reorder the calls to nodes: each of these changes the trials of every lab. To
// check an edit, run `./lab record raft before.txt` before it, and `./lab compare raft before.txt` after it.

/// <summary>A scenario's view of the simulated system, through which it causes faults, lets time pass and waits for progress.</summary>
/// <remarks>
/// <para>Each trial creates a new cluster, and passes it to the scenario. The scenario itself runs inside the simulation, on a special node
/// called <c>World.Tester</c>, so its waits take virtual time. A typical scenario has these steps:</para>
/// <code>
/// cluster.Profile = cluster.Unreliable;       // 1. Cause faults. Take random choices from RandomFor, which follows the seed.
/// await cluster.PassAsync(5.Seconds());       // 2. Let the student's servers run under them.
/// cluster.EndFaults();                        // 3. Repair everything.
/// await cluster.UntilAsync(rule, ...);        // 4. Demand progress within a time limit; see Cluster.Waiting.cs.
/// </code>
/// <para>A lab derives its own cluster, which starts the student's servers and adds what its scenarios do with them. Labs whose servers
/// form one group of equals derive from <see cref="Cluster{TServer}"/>, which can also partition, crash and restart them.</para>
/// </remarks>
public abstract partial class Cluster
{
    // Null except in a rerun that investigates an exception in the lab's code; see CallSubmission.
    private readonly ReturnValueSpy? _spy;
    private TimeRule? _patienceRule;

    private protected Cluster(Trial trial, NetworkProfile reliable, NetworkProfile unreliable)
    {
        ArgumentNullException.ThrowIfNull(trial);
        (World, Subject, Reliable, Unreliable) = (trial.World, trial.Subject, reliable, unreliable);
        World.Network.Profile = reliable;
        _spy = trial.Spy;
        ElectionLog = trial.Elections;
    }

    /// <summary>Creates a cluster without nodes, on a reliable network that is modelled on labrpc, the library of MIT's labs.</summary>
    protected Cluster(Trial trial)
        : this(trial, NetworkProfile.Labrpc, NetworkProfile.LabrpcUnreliable)
    {
    }

    /// <summary>The world that the nodes run in.</summary>
    public World World { get; }

    /// <summary>The network between all nodes.</summary>
    public Network Network => World.Network;

    /// <summary>The delays and losses of messages from now on.</summary>
    public NetworkProfile Profile
    {
        get => Network.Profile;
        set => Network.Profile = value;
    }

    /// <summary>Whether the network has had a <see cref="Profile"/> that duplicates requests at any time in this trial.</summary>
    public bool HasDuplicates => Network.HasDuplicates;

    /// <summary>The network's behaviour at the start of a trial and after all faults.</summary>
    public NetworkProfile Reliable { get; }

    /// <summary>A network that loses messages. Unless the lab gives its own, it loses one request in ten and one reply in ten, and takes
    /// up to 26 ms for a request.</summary>
    public NetworkProfile Unreliable { get; }

    /// <summary>The time limit for each client operation that begins from now on. Setting it clears <see cref="PatienceRule"/>.</summary>
    /// <remarks>With <see langword="null"/>, operations have no limit of their own, and only have to return after the faults have
    /// ended.</remarks>
    public TimeSpan? Patience
    {
        get;
        set => (field, _patienceRule) = (value, null);
    }

    /// <summary>The requirement in the lab's README that limits each client operation that begins from now on.</summary>
    /// <remarks>Setting it also sets <see cref="Patience"/> to the rule's limit. A timeout then names this rule.</remarks>
    public TimeRule? PatienceRule
    {
        get => _patienceRule;
        // Keep this order. A tuple is assigned from left to right, and the setter of Patience clears _patienceRule.
        set => (Patience, _patienceRule) = (value?.Limit, value);
    }

    /// <summary>The extra time that every wait gets in a large trial; zero in an ordinary trial.</summary>
    /// <remarks>A search (a scenario with random steps) makes some of its trials <i>large</i>: stress tests with many operations or much
    /// data. It raises this value as the trial grows.</remarks>
    public TimeSpan Grace { get; internal set; }

    /// <summary>Whether the servers are real processes, for which the simulation only has proxies (stand-ins).</summary>
    /// <remarks>A busy machine may then delay any message, so only safety counts, and waits never time out.</remarks>
    public bool IsReal => Subject.StandIns is not null;

    /// <summary>How often a wait checks its condition.</summary>
    protected virtual TimeSpan PollInterval => 10.Milliseconds();

    /// <summary>The submission under test.</summary>
    protected Subject Subject { get; }

    /// <summary>The trial's leader elections. Those that fail can extend the limits of waits.</summary>
    private protected ElectionLog ElectionLog { get; }

    /// <summary>Returns the random numbers for one round of faults.</summary>
    /// <remarks>The sequence depends only on the seed, the round and the fixed label below. So a change in one round doesn't change the
    /// others, and a second call for the same round starts the same sequence again.</remarks>
    public Random RandomFor(int round) => World.RandomFor("nemesis", round);

    /// <summary>Runs one of the lab's delegates on the submission's object <paramref name="target"/>.</summary>
    /// <remarks>Normally this just calls <paramref name="code"/>. But suppose that the student's method returns null, and the lab's
    /// delegate then throws a NullReferenceException: the stack trace shows only the lab's code. So such a trial is run again with
    /// <c>_spy</c> set, which records the values that the student's object returns. <paramref name="kind"/> and <paramref name="name"/>
    /// only identify the delegate in messages, as in "the view 'leader'".</remarks>
    [StackTraceHidden]
    private protected TResult CallSubmission<TContract, TResult>(string kind, string name, object target, Func<TContract, TResult> code) =>
        _spy is null ? code((TContract)target) : _spy.Run($"the {kind} '{name}'", (TContract)target, code);

    // ---- Time ----------------------------------------------------------------------------------------------------------------

    /// <summary>Lets virtual time pass.</summary>
    public Task PassAsync(TimeSpan time) => World.Tester.Delay(time);

    /// <summary>Lets virtual time pass until a condition holds or the time is over. Running out of time doesn't fail the trial.</summary>
    /// <remarks>It checks every millisecond, whatever the <see cref="PollInterval"/>. Stored seeds depend on that interval.</remarks>
    public async Task PassUntilAsync(TimeSpan atMost, Func<bool> holds)
    {
        ArgumentNullException.ThrowIfNull(holds);
        // Report the limit to the framework's regression tests, which notice if a scenario's limits change. Null means that it has no rule.
        World.OnLimit?.Invoke(null, atMost.Ticks);
        for (var end = World.Now + atMost; !holds() && World.Now < end;)
            await PassAsync(1.Milliseconds());
    }

    /// <summary>Runs an activity in parallel with the scenario.</summary>
    /// <returns>A task that completes when the activity is done. If the activity throws, the trial fails at once.</returns>
    public Task RunAsync(Func<Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        var done = new TaskCompletionSource();
        World.Tester.Start(async () =>
        {
            var running = work();
            // Link the two tasks, so that if a wait for done.Task times out, the report can show what the activity was waiting for.
            World.NotePromise(done.Task, running);
            await running;
            done.SetResult();
        });
        return done.Task;
    }

    // ---- Faults --------------------------------------------------------------------------------------------------------------

    /// <summary>Ends all faults: every node is up, every link works, the network is reliable and the clocks are right.</summary>
    /// <remarks>Messages that are under way still arrive.</remarks>
    public virtual void EndFaults()
    {
        Profile = Reliable;
        Network.Heal();
        foreach (var node in World.Nodes)
        {
            // Don't remove this call. EndFaultsOf resets only a clock that drifts, whereas this records an event for every node. That event
            // is part of the hash by which a replay is compared with a stored trial.
            node.SetClockDrift(0);
            EndFaultsOf(node);
        }
    }

    /// <summary>Ends the clock drift, pauses and crashes of some nodes, but leaves their links alone.</summary>
    /// <remarks>All paused nodes resume before any crashed node restarts. Don't merge the two loops: stored seeds depend on this order of
    /// events.</remarks>
    protected static void EndFaultsOf(params IReadOnlyList<SimulatedNode> nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        foreach (var node in nodes)
        {
            if (node.ClockDrift != 0)
                node.SetClockDrift(0);
            if (node.IsPaused)
                node.Resume();
        }

        foreach (var node in nodes)
            Recover(node);
    }

    /// <summary>Lets a node run again: resumes it if it is paused, and starts it if it is down.</summary>
    /// <remarks>It also cancels a crash that the scenario has planned for a later action of the node, such as its next save.</remarks>
    protected static void Recover(SimulatedNode node)
    {
        ArgumentNullException.ThrowIfNull(node);
        node.CancelPlannedCrash();
        if (node.IsPaused)
            node.Resume();
        if (!node.IsUp)
            node.Start();
    }
}
