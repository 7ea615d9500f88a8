using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A node's restart after a crash. It tells finders which of its effects correct code would have, too.</summary>
/// <remarks>A crash can come between a change and its save, so even correct code loses values at a restart. It must only save a value
/// before anyone else can learn of it. So a finder must not blame a restart for undoing what the node did after <see cref="LastRevealed"/>,
/// or for losing what it <see cref="CanRebuild"/>.</remarks>
/// <param name="StepIndex">The step in which the new incarnation has started.</param>
internal sealed record Restart(FailureScene Scene, int StepIndex)
{
    private FieldHistory Fields => Scene.Fields;

    private FieldStep Step => Fields.Steps[StepIndex];

    /// <summary>The crash before the restart; null if the trace has dropped it.</summary>
    public TraceEvent? Crash => field ??=
        Scene.Index.Events.LastOrDefault(crash => crash.Event == EventKind.Crash && crash.Node == Step.Node && crash.Id < Step.Event);

    /// <summary>The node's fields at the last moment before the crash at which others could learn anything about them. If the trace doesn't
    /// show that moment, these are the fields at the crash.</summary>
    public NodeState LastRevealed => field ??= FindLastRevealed();

    /// <summary>Returns the restart of a step; null if the step is not one.</summary>
    public static Restart? At(FailureScene scene, int stepIndex) =>
        scene.Fields.Steps[stepIndex] is { IsStart: true, Incarnation: > 1 } ? new Restart(scene, stepIndex) : null;

    /// <summary>Whether the node can get a write back that the restart has removed from a path, by executing its log again.</summary>
    /// <remarks>A state machine always can. Any other node can if the write's text has survived in another of its fields.</remarks>
    /// <param name="text">The text of the write; null if it is unknown.</param>
    public bool CanRebuild(int path, string? text)
    {
        if (Fields.MainObjectOf(path).IsMachine)
            return true;
        if (text is not [_, ..])
            return false;
        var after = Fields.After(StepIndex);
        var elsewhere = Scene.Contents.HoldersOf(text).Where(holder => !IsInEntry(holder));
        // An entry of a log has the text as a member, or as a string in JSON.
        return elsewhere.Select(holder => Scene.Contents.Of(after, holder))
            .Any(content => content == text || content?.Contains($"\"{text}\"", StringComparison.Ordinal) == true);

        bool IsInEntry(int holder) => Fields.AncestryOf(holder).Any(outer => outer == path || Scene.Key?.IsEntryOfOther(outer) == true);
    }

    private NodeState FindLastRevealed()
    {
        var atCrash = Fields.Before(StepIndex);
        var cited = Scene.Citations.Select(citation => citation.Event.Id).ToHashSet();
        var last = Scene.Index.Events.LastOrDefault(one => one.Node == Step.Node && one.Id < Crash?.Id && Reveals(one));
        if (last is null || Scene.Index.HasGapBetween(last, Crash!))
            return atCrash;
        // What an incarnation has found on its disk may have been revealed by an earlier one.
        int start = Fields.StepIndexesOf(Step.Node).LastOrDefault(index => index < StepIndex && Fields.Steps[index].IsStart, -1);
        return atCrash with { StepIndex = Math.Clamp(Fields.At(Step.Node, last).StepIndex, start, atCrash.StepIndex) };

        // The suite sees the results of methods, and a check has seen each event that it cites. Nobody else sees a save.
        bool Reveals(TraceEvent one) => (one.Is(EventRoles.Output) && one.Event != EventKind.Save)
            || one.Event is EventKind.Exit or EventKind.Start || cited.Contains(one.Id);
    }
}
