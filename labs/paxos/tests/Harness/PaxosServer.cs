namespace Labs.PaxosLab.Tests;

/// <summary>A scenario's handle on one server, through which it calls the student's Paxos as a service would.</summary>
/// <remarks>The handle never exposes the student's object to a scenario. It stays valid across restarts, and records each <c>Start</c> and
/// <c>Done</c> in the <see cref="DecisionLog"/>, on which the safety checks rely.</remarks>
public sealed class PaxosServer : NodeHandle
{
    private readonly DecisionLog _decisions;

    internal PaxosServer(SimulatedNode node, DecisionLog decisions)
        : base(node, $"server {node.Address}") => _decisions = decisions;

    /// <summary>The highest instance that the server has heard of; <see langword="null"/> while the server is down.</summary>
    public int? Max => Look<int?>(static paxos => paxos.Max);

    /// <summary>The lowest instance that the server has not forgotten; <see langword="null"/> while the server is down.</summary>
    public int? Min => Look<int?>(static paxos => paxos.Min);

    /// <summary>The Min that the server reported after its last event; 0 in part A.</summary>
    /// <remarks><see cref="Watch"/> updates it. Failure messages use this copy, because reading it runs none of the student's
    /// code.</remarks>
    internal int LastMin { get; set; }

    /// <summary>The student's object from the server's latest start; null before the first start. A crash doesn't clear it.</summary>
    internal IPaxos? Paxos { get; set; }

    /// <summary>Returns the status of an instance on this server; <see langword="null"/> while the server is down.</summary>
    public PaxosStatus? Status(int sequence) => Look(paxos => paxos.Status(sequence));

    /// <summary>Whether the server is up and knows the decision of an instance.</summary>
    public bool HasDecided(int sequence) => Status(sequence) is { Fate: Fate.Decided };

    /// <summary>Proposes a value in an instance, unless the server is down or paused. It doesn't wait for the decision.</summary>
    /// <param name="sequence">The instance.</param>
    /// <param name="value">The value to propose.</param>
    /// <param name="isNeeded">Whether the scenario's checks rely on the proposal. If shrinking a failure leaves out a needed proposal, a
    /// failed check of the scenario doesn't count.</param>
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
    public async Task DoneAsync(int sequence)
    {
        if (!IsUp || Node.IsPaused || !Node.World.ShouldInclude(Node.Address, () => $"{this} is done with instance {sequence}"))
            return;

        _decisions.SayDone(this, sequence);
        await InvokeAsync(paxos => paxos.Done(sequence));
    }

    /// <summary>Shortens a long value for a failure message or the trace.</summary>
    internal static string Show(string? value) => value is null ? "null" : value.Length <= 43 ? value : $"{value[..40]}...";

    /// <summary>Reads the student's Paxos at once, without a simulated event. Returns the default value while the server is down.</summary>
    /// <remarks>The trial fails if the student's code sends or saves anything meanwhile.</remarks>
    internal T? Look<T>(Func<IPaxos, T> look) => Node.Inspect<object, T>(_ => look(Paxos!));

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
