using System.Diagnostics;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

// A change must keep this rule: a stored seed gives the same trial as before. Each await that has to wait is an event of the simulation. So
// adding or moving an await, or extracting an async method, changes the trials of every lab, and so does a new order of the calls to nodes.
// `labs record` and `labs compare` show whether trials have changed.

/// <summary>The nodes of one trial, with methods for time, random numbers, the network and waiting.</summary>
/// <remarks>
/// <para>A scenario gets a cluster as its parameter, and uses it to cause faults and to wait for progress. The waits take virtual time, and
/// most of them fail the trial if they exceed their limit.</para>
/// <para>A lab derives its own cluster, which starts the student's servers and adds what its scenarios do with them. Labs whose servers
/// form one group of equals derive from <see cref="Cluster{TServer}"/>, which can also partition, crash and restart them.</para>
/// <para>Everything that varies comes from the trial's seed: use <see cref="RandomFor"/>.</para>
/// <para>Some trials of a search are <i>large</i>: stress tests with many operations or much data, in which waits may get more
/// time.</para>
/// </remarks>
public abstract partial class Cluster
{
    private readonly AnswerSpy? _spy;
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

    /// <summary>Whether the network may have delivered a request twice so far.</summary>
    public bool HasDuplicates => Network.HasDuplicates;

    /// <summary>The network's behaviour at the start of a trial and after all faults.</summary>
    public NetworkProfile Reliable { get; }

    /// <summary>A network that loses messages. Unless the lab gives its own, it loses one request in ten and one reply in ten, and takes
    /// up to 26 ms for a request.</summary>
    public NetworkProfile Unreliable { get; }

    /// <summary>The time limit for clients' operations that begin from now on; <see langword="null"/> if they only have to end after the
    /// faults.</summary>
    public TimeSpan? Patience
    {
        get;
        set => (field, _patienceRule) = (value, null);
    }

    /// <summary>The rule that limits the clients' operations that begin from now on. Setting it also sets <see cref="Patience"/>.</summary>
    public TimeRule? PatienceRule
    {
        get => _patienceRule;
        set => (Patience, _patienceRule) = (value?.Limit, value);
    }

    /// <summary>The time that each wait gets in addition, because a search has made the trial large.</summary>
    public TimeSpan Grace { get; internal set; }

    /// <summary>Whether the servers are real processes. A busy machine may then delay any message, so only safety counts, and waits never
    /// time out.</summary>
    public bool IsReal => Subject.StandIns is not null;

    /// <summary>The time between two checks of a waiting scenario.</summary>
    protected virtual TimeSpan PollInterval => 10.Milliseconds();

    /// <summary>The submission under test.</summary>
    protected Subject Subject { get; }

    private protected ElectionLog ElectionLog { get; }

    /// <summary>Returns the random numbers for one round of faults. Each round has its own sequence, so a change in one round doesn't
    /// change the others.</summary>
    public Random RandomFor(int round) => World.RandomFor("nemesis", round);

    /// <summary>Runs a lab's code that calls the submission's object. If this run repeats one in which the lab's code has thrown, a spy
    /// records what the submission returns. <paramref name="kind"/> and <paramref name="name"/> name the code in messages.</summary>
    [StackTraceHidden]
    private protected TResult CallSubmission<TContract, TResult>(string kind, string name, object target, Func<TContract, TResult> code) =>
        _spy is null ? code((TContract)target) : _spy.Run($"the {kind} '{name}'", (TContract)target, code);

    // ---- Time ----------------------------------------------------------------------------------------------------------------

    /// <summary>Lets virtual time pass.</summary>
    public Task PassAsync(TimeSpan time) => World.Tester.Delay(time);

    /// <summary>Lets virtual time pass until a condition holds or the time is over, whichever comes first.</summary>
    public async Task PassUntilAsync(TimeSpan atMost, Func<bool> holds)
    {
        ArgumentNullException.ThrowIfNull(holds);
        World.OnLimit?.Invoke(null, atMost.Ticks);
        for (var end = World.Now + atMost; !holds() && World.Now < end;)
            await PassAsync(1.Milliseconds());
    }

    /// <summary>Runs an activity in parallel with the scenario.</summary>
    /// <returns>A task that completes when it is done. If it fails, the trial fails at once.</returns>
    public Task RunAsync(Func<Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        var done = new TaskCompletionSource();
        World.Tester.Start(async () =>
        {
            var running = work();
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
            // This adds an event even if the clock is right. Without that event, stored trials would get another hash.
            node.SetClockDrift(0);
            EndFaultsOf(node);
        }
    }

    /// <summary>Ends all faults of some nodes. Those that are down start after the others have resumed.</summary>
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

    /// <summary>Lets a node run again: cancels a planned crash, resumes it if it is paused, and starts it if it is down.</summary>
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
