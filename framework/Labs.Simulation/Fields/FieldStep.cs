using System.Collections.ObjectModel;

namespace Labs.Simulation;

/// <summary>The changes that one uninterrupted stretch of a node's code (a <i>step</i>) has made to the node's fields.</summary>
/// <remarks>
/// <para>A <see cref="FieldLog"/> lists the steps of a run, and a failure report rebuilds a node's state by applying them in order.</para>
/// <para>A step ends when the node's code yields, when a method of the lab's contract (the interfaces that the student implements) is
/// called, or when the node's state machine is about to get an entry of the replicated log.</para>
/// </remarks>
/// <param name="Node">The node's address.</param>
/// <param name="At">The virtual time.</param>
/// <param name="Changes">The new text of each changed field or item, by its index in <see cref="FieldLog.Paths"/>. The text is
/// <see langword="null"/> if the field or item no longer exists.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FieldStep(string Node, TimeSpan At, IReadOnlyDictionary<int, string?> Changes)
{
    /// <summary>The number of the first trace event after which the node has the new values.</summary>
    public int Event { get; init; }

    /// <summary>Whether <see cref="Event"/> started the step's code, or was recorded by that code.</summary>
    /// <remarks>If not, the step was only placed at a nearby event. For example, a timer's callback may run without any event.</remarks>
    public bool IsOfEvent { get; init; }

    /// <summary>Whether <see cref="Event"/> began a nested call that has returned before the step, so that the step belongs to the code
    /// around that call.</summary>
    public bool IsAfterCall { get; init; }

    /// <summary>Which start of the node the step belongs to, counted from 1.</summary>
    public int Incarnation { get; init; }

    /// <summary>The last index of the replicated log that the suite has passed to the node since its start; 0 if there is none.</summary>
    public int Applied { get; init; }

    /// <summary>The log index of the last Raft snapshot that the node's state machine has restored since the node's start; 0 if there is
    /// none.</summary>
    public int Restored { get; init; }

    /// <summary>If the step's code runs because the suite is passing it the entry or snapshot of <see cref="Applied"/>, the method to which
    /// the suite passes it; otherwise <see langword="null"/>. <see cref="Method"/> may be one that this method has called.</summary>
    public string? DeliveredTo { get; init; }

    /// <summary>In such a step, the number of the note about the entry's proposal or the snapshot's arrival; otherwise, or if the trace
    /// has no such note, 0.</summary>
    public int Origin { get; init; }

    /// <summary>In such a step, the numbers of the events in which its code calls the suite; otherwise empty.</summary>
    public IReadOnlyList<int> SuiteCalls { get; init; } = [];

    /// <summary>Whether the step covers the node's whole start-up. After a restart, its changes are relative to the state at the
    /// crash.</summary>
    public bool IsStart { get; init; }

    /// <summary>The contract's method with which the step began; <see langword="null"/> if it began otherwise.</summary>
    public string? Method { get; init; }

    /// <summary>The formatted arguments of <see cref="Method"/>; <see langword="null"/> unless all of them are simple values, such as
    /// numbers, strings or bytes.</summary>
    public string? Arguments { get; init; }

    /// <summary>A line that ran in this step; <see langword="null"/> if none is known.</summary>
    /// <remarks>It need not have changed anything, so never name it for a change. <see cref="Lines"/> has those lines.</remarks>
    public SourceLine? Source { get; init; }

    /// <summary>For each of the <see cref="Changes"/>, the source line that made it, or all the lines that may have. A change is left out
    /// if its lines are unknown.</summary>
    public IReadOnlyDictionary<int, IReadOnlyList<SourceLine>> Lines { get; init; } =
        ReadOnlyDictionary<int, IReadOnlyList<SourceLine>>.Empty;

    /// <summary>Whether this is the node's final step after the log became full, which sums up all changes since
    /// <see cref="FieldLog.FullAt"/>.</summary>
    public bool IsSummary { get; init; }
}
