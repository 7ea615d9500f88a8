using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A call that an operation or a handler makes, or one of its reads, writes and renames of a file.</summary>
/// <param name="Event">The event that sends the request, or that uses the file.</param>
internal sealed record OperationAction(TraceEvent Event)
{
    /// <summary>The call; null for a file.</summary>
    public TracedCall? Call { get; init; }

    public CallFate Fate { get; init; }

    /// <summary>The reply that has reached the caller, or else the first one; null if there is none.</summary>
    public TraceEvent? Reply { get; init; }

    /// <summary>The result of the suite's method that has made the call for the student's code; null if that code has made it.</summary>
    public TraceEvent? SuiteResult { get; init; }

    /// <summary>The time from the end of the call to the next action; null if there is none, or if another call is open.</summary>
    public TimeSpan? Pause { get; init; }

    /// <summary>The time at which that pause begins.</summary>
    public TimeSpan IdleFrom { get; init; }

    /// <summary>The events that have made what it reads, latest first: any renames, and then a write or a request.</summary>
    public IReadOnlyList<TraceEvent> Writes { get; init; } = [];

    /// <summary>Whether a method of the suite has sent its request.</summary>
    public bool IsOfSuite => Event.Variant == EventVariant.FromSuite;

    /// <summary>Whether it uses a file that has only a part of its text.</summary>
    /// <remarks>A read that has found no file has no text at all.</remarks>
    public bool IsOfPart => Event.Variant != EventVariant.Incomplete && Writes is [.., { Variant: EventVariant.Incomplete }];

    /// <summary>Whether its caller can't know if or when it was executed, or whether it has used only a part of a file.</summary>
    public bool IsDoubtful => IsOfPart || Call is { Receive.Variant: EventVariant.Delayed } or { Receive: not null, Answer: null };

    /// <summary>The line of the student's code.</summary>
    public SourceLine? Source => Event.Source ?? SuiteResult?.Source;
}
