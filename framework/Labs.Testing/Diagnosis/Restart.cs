using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A node's restart after a crash, with the means to tell a real loss of state from one that correct code suffers, too.</summary>
/// <remarks>
/// <para>A crash can come between a change and its save, so even correct code loses values at a restart. The code only has to save a value
/// before anyone else can learn of it. A report must therefore not blame a restart for undoing what the node did after
/// <see cref="LastRevealedState"/>, or for losing what the node <see cref="CanRebuild"/>.</para>
/// <para>The history of the student's fields is a list of <i>steps</i>, each the changes made by one uninterrupted stretch of a node's
/// code. A node's whole start-up is one step (<c>IsStart</c>), and <c>Incarnation</c> counts its starts from 1. A <see cref="NodeState"/>
/// is a view of a node's fields just after a step. A step's <c>Event</c> is the number of the first trace event after which the node has
/// the new values.</para>
/// </remarks>
/// <param name="StepIndex">The restart's step, as an index into <see cref="FieldHistory.Steps"/>.</param>
internal sealed record Restart(FailureScene Scene, int StepIndex)
{
    private FieldHistory Fields => Scene.Fields;

    private FieldStep Step => Fields.Steps[StepIndex];

    /// <summary>The crash before the restart; null if the trace has dropped it.</summary>
    public TraceEvent? Crash => field ??=
        Scene.Index.Events.LastOrDefault(crash => crash.Event == EventKind.Crash && crash.Node == Step.Node && crash.Id < Step.Event);

    /// <summary>The node's fields at the last moment before the crash at which others could learn anything about them. If the trace doesn't
    /// show that moment, these are the fields at the crash.</summary>
    public NodeState LastRevealedState => field ??= FindLastRevealed();

    /// <summary>Returns the restart that happens in a step; null for any other step, including a node's first start.</summary>
    public static Restart? FindInStep(FailureScene scene, int stepIndex) =>
        scene.Fields.Steps[stepIndex] is { IsStart: true, Incarnation: > 1 } ? new Restart(scene, stepIndex) : null;

    /// <summary>Whether the node can recover a write that the restart removed from a field, by replaying its log.</summary>
    /// <remarks>A replicated state machine always can. Other code is assumed to be able to if the written value has survived in another of
    /// the node's fields.</remarks>
    /// <param name="path">The field or entry that lost the write, as an index into <see cref="FieldHistory.Paths"/>.</param>
    /// <param name="text">The written value; null if it is unknown.</param>
    public bool CanRebuild(int path, string? text)
    {
        // The main object is the student's top-level object that contains the field.
        if (Fields.MainObjectOf(path).IsMachine)
            return true;
        if (text is not [_, ..])
            return false;
        var after = Fields.StateAfter(StepIndex);
        // A holder is a field or item whose content has included the text at some time.
        var elsewhere = Scene.Contents.HoldersOf(text).Where(holder => !IsInPathOrOtherKey(holder));
        // A log entry holds the value either as a member of its own, or as a quoted string inside JSON.
        return elsewhere.Select(holder => Scene.Contents.ContentOf(after, holder))
            .Any(content => content == text || content?.Contains($"\"{text}\"", StringComparison.Ordinal) == true);

        // A copy doesn't count if it is inside the field that lost the write, or if it belongs to another key.
        bool IsInPathOrOtherKey(int holder) =>
            Fields.AncestryOf(holder).Any(outer => outer == path || Scene.Key?.IsEntryOfOther(outer) == true);
    }

    private NodeState FindLastRevealed()
    {
        var atCrash = Fields.StateBefore(StepIndex);
        var cited = Scene.Citations.Select(citation => citation.Event.Id).ToHashSet();
        var lastRevealing = Scene.Index.Events.LastOrDefault(one => one.Node == Step.Node && one.Id < Crash?.Id && Reveals(one));
        // A long trace has gaps where it dropped events, and one of those events may have revealed more.
        if (lastRevealing is null || Scene.Index.HasGapBetween(lastRevealing, Crash!))
            return atCrash;
        // Don't go back past the start of the crashed incarnation: the state that it loaded from disk may have been revealed by an earlier
        // incarnation.
        int start = Fields.StepIndexesOf(Step.Node).LastOrDefault(index => index < StepIndex && Fields.Steps[index].IsStart, -1);
        return atCrash with { StepIndex = Math.Clamp(Fields.StateAt(Step.Node, lastRevealing).StepIndex, start, atCrash.StepIndex) };

        // Any output, such as a send or a reply, reveals state, except for a save, which nobody else sees. The suite also sees the results
        // of methods (Exit), and the failed check has seen each event that it cites.
        bool Reveals(TraceEvent one) => (one.HasRole(EventRoles.Output) && one.Event != EventKind.Save)
            || one.Event is EventKind.Exit or EventKind.Start || cited.Contains(one.Id);
    }
}
