using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One thing that an operation or a request handler did, as listed in a failure report: a remote call, or a read, write or rename
/// of a file.</summary>
/// <remarks>The student's code can make a call itself, or through a method that the lab's test suite provides. Such a method may resend its
/// request, but still counts as one action.</remarks>
/// <param name="Event">The event that sends the request, or that accesses the file.</param>
internal sealed record OperationAction(TraceEvent Event)
{
    /// <summary>All events of the call; null for a file access.</summary>
    public TracedCall? Call { get; init; }

    public CallFate Fate { get; init; }

    /// <summary>The event that sent the reply; null if none was sent. A duplicated request can get several replies. Then this is the reply
    /// that completed the call, or else the first.</summary>
    public TraceEvent? Reply { get; init; }

    /// <summary>The return of the suite's method that made the call on the student's behalf; null if the student's code made the call
    /// itself, or if no such return was found.</summary>
    public TraceEvent? SuiteResult { get; init; }

    /// <summary>How long the caller was idle between the end of its calls so far and its next call. It is null if the next action is not a
    /// call, if a call was still open at that time, or if the trace has a gap there.</summary>
    public TimeSpan? Pause { get; init; }

    /// <summary>The virtual time at which <see cref="Pause"/> begins.</summary>
    public TimeSpan IdleFrom { get; init; }

    /// <summary>The events that produced the data that this action reads, latest first. For a file, these are any renames and then the
    /// write. For a call to a store of the suite, it is the request that wrote the value.</summary>
    public IReadOnlyList<TraceEvent> Writes { get; init; } = [];

    /// <summary>Whether the request was sent by a method of the suite, and not by the student's code.</summary>
    public bool IsSentBySuite => Event.Variant == EventVariant.FromSuite;

    /// <summary>Whether the action reads or renames a file that is only partly written.</summary>
    /// <remarks><c>Incomplete</c> has two meanings. On a write, only the first part of the text has been stored so far. On a read, there
    /// was no such file, which doesn't count here.</remarks>
    public bool UsesPartialFile => Event.Variant != EventVariant.Incomplete && Writes is [.., { Variant: EventVariant.Incomplete }];

    /// <summary>Whether the action's effect is uncertain, which makes it worth showing.</summary>
    /// <remarks>It used a partly written file, or its request arrived late, or its request arrived but no reply came back.</remarks>
    public bool HasUncertainEffect =>
        UsesPartialFile || Call is { Receive.Variant: EventVariant.Delayed } or { Receive: not null, ReplyArrival: null };

    /// <summary>The line of the student's code that caused the action; null if it is unknown.</summary>
    public SourceLine? Source => Event.Source ?? SuiteResult?.Source;
}
