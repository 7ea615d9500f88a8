namespace Labs.PaxosLab.Tests;

/// <summary>A server of a group, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class PaxosServer : NodeHandle
{
    private readonly DecisionLog _decisions;

    internal PaxosServer(SimulatedNode node, DecisionLog decisions)
        : base(node, $"server {node.Address}") => _decisions = decisions;

    /// <summary>The server's current Max; <see langword="null"/> while it is down.</summary>
    public int? Max => Look<int?>(static paxos => paxos.Max);

    /// <summary>The server's current Min; <see langword="null"/> while it is down.</summary>
    public int? Min => Look<int?>(static paxos => paxos.Min);

    /// <summary>The Min that the server reported after its last event; 0 in part A.</summary>
    /// <remarks>Messages use this value, because reading it runs none of the student's code.</remarks>
    internal int LastMin { get; set; }

    /// <summary>The student's object in the current incarnation.</summary>
    internal IPaxos? Paxos { get; set; }

    /// <summary>Returns the status of an instance on this server; <see langword="null"/> while the server is down.</summary>
    public PaxosStatus? Status(int sequence) => Look(paxos => paxos.Status(sequence));

    /// <summary>Whether the server is up and knows the decision of an instance.</summary>
    public bool HasDecided(int sequence) => Status(sequence) is { Fate: Fate.Decided };

    /// <summary>Starts an instance, unless the server is down or paused.</summary>
    /// <param name="sequence">The instance.</param>
    /// <param name="value">The value to propose.</param>
    /// <param name="isNeeded">Whether the scenario depends on the proposal. If not, a shrunk run may leave it out.</param>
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

    /// <summary>Calls Done, unless the server is down or paused.</summary>
    public async Task DoneAsync(int sequence)
    {
        if (!IsUp || Node.IsPaused || !Node.World.ShouldInclude(Node.Address, () => $"{this} is done with instance {sequence}"))
            return;

        _decisions.SayDone(this, sequence);
        await InvokeAsync(paxos => paxos.Done(sequence));
    }

    /// <summary>Shortens a value for a message.</summary>
    internal static string Show(string? value) => value is null ? "null" : value.Length <= 43 ? value : $"{value[..40]}...";

    internal T? Look<T>(Func<IPaxos, T> look) => Node.Inspect<object, T>(_ => look(Paxos!));

    private async Task InvokeAsync(Action<IPaxos> call)
    {
        try
        {
            await Node.InvokeAsync<object>(_ => call(Paxos!));
        }
        catch (NodeDownException)
        {
            // The server crashed during the call.
        }
    }
}
