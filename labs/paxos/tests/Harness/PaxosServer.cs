namespace Labs.PaxosLab.Tests;

/// <summary>A scenario's handle on one server, through which it calls the student's Paxos as a service would.</summary>
/// <remarks>
/// <para>An <i>instance</i> is the choice of one value, and <c>sequence</c> is its number. The handle never exposes the student's object to
/// a scenario, and stays valid across restarts.</para>
/// <para>The safety checks rely on the <see cref="DecisionLog"/> knowing each <c>Start</c> and <c>Done</c>. Record a call there before
/// making it, because the checks already run at the end of the call's own event.</para>
/// <para><i>Shrinking</i> reruns a failed trial with fewer faults and calls, to find those that the failure needs. <c>ShouldInclude</c>
/// returns false for a call that such a rerun leaves out, and is true in every other run.</para>
/// </remarks>
public sealed class PaxosServer : NodeHandle
{
    private readonly DecisionLog _decisions;

    internal PaxosServer(SimulatedNode node, DecisionLog decisions)
        : base(node, $"server {node.Address}") => _decisions = decisions;

    /// <summary>The highest instance that the server has heard of; <see langword="null"/> while the server is down.</summary>
    public int? Max => Inspect<int?>(static paxos => paxos.Max);

    /// <summary>The lowest instance that the server has not forgotten; <see langword="null"/> while the server is down.</summary>
    public int? Min => Inspect<int?>(static paxos => paxos.Min);

    /// <summary>The Min that the server reported after its last event; 0 in part A, which has no Min yet.</summary>
    /// <remarks>The safety checks (<see cref="Watch"/>) update this copy. Failure messages use it, because reading it runs none of the
    /// student's code.</remarks>
    internal int LastReportedMin { get; set; }

    /// <summary>The student's Paxos, which the cluster sets each time the server boots; null before the first boot.</summary>
    /// <remarks>A crash doesn't clear it. In part C, the node's own object is the key/value server, so the callbacks below ignore the
    /// object that the node passes to them, and use this property instead.</remarks>
    internal IPaxos? Paxos { get; set; }

    /// <summary>Returns the status of an instance on this server; <see langword="null"/> while the server is down.</summary>
    public PaxosStatus? Status(int sequence) => Inspect(paxos => paxos.Status(sequence));

    /// <summary>Whether the server is up and knows the decision of an instance.</summary>
    public bool HasDecided(int sequence) => Status(sequence) is { Fate: Fate.Decided };

    /// <summary>Proposes a value in an instance, unless the server is down or paused. It doesn't wait for the decision.</summary>
    /// <param name="sequence">The instance.</param>
    /// <param name="value">The value to propose.</param>
    /// <param name="isNeeded">Whether the scenario's checks rely on the proposal. If so, and shrinking leaves it out, a failed check of the
    /// scenario only makes that rerun inconclusive.</param>
    public async Task StartAsync(int sequence, string value, bool isNeeded = true)
    {
        if (!IsUp || Node.IsPaused
            || !Node.World.ShouldInclude(Node.Address, () => $"{this} begins instance {sequence} with \"{Show(value)}\"", isNeeded))
        {
            return;
        }

        _decisions.Propose(this, sequence, value);
        await InvokeAsync(paxos => paxos.Start(sequence, value));
    }

    /// <summary>Tells the server that its service no longer needs the instances up to this one, unless the server is down or
    /// paused.</summary>
    /// <remarks>For shrinking, the call always counts as needed.</remarks>
    public async Task DoneAsync(int sequence)
    {
        if (!IsUp || Node.IsPaused || !Node.World.ShouldInclude(Node.Address, () => $"{this} is done with instance {sequence}"))
            return;

        _decisions.RecordDone(this, sequence);
        await InvokeAsync(paxos => paxos.Done(sequence));
    }

    /// <summary>Shortens a long value for a failure message or the trace.</summary>
    internal static string Show(string? value) => value is null ? "null" : value.Length <= 43 ? value : $"{value[..40]}...";

    /// <summary>Reads the student's Paxos at once, without a simulated event. Returns the default value while the server is down.</summary>
    /// <remarks>The trial fails if the student's code sends or saves anything meanwhile.</remarks>
    internal T? Inspect<T>(Func<IPaxos, T> look) => Node.Inspect<object, T>(_ => look(Paxos!));

    private async Task InvokeAsync(Action<IPaxos> call)
    {
        try
        {
            await Node.InvokeAsync<object>(_ => call(Paxos!));
        }
        catch (NodeDownException)
        {
            // A crash during the call is one of the scenario's own faults, and no failure.
        }
    }
}
