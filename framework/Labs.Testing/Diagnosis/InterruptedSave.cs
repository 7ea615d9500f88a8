using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Says in the row of a restart that the crash has prevented a save.</summary>
/// <remarks>Such a restart undoes changes even in correct code. Without a remark, its row looks as if the code had forgotten to save
/// them.</remarks>
internal static class InterruptedSave
{
    /// <summary>Returns the row with the remark as its first detail. Any other row is returned as it is.</summary>
    public static Evidence Mention(FailureScene scene, Evidence row)
    {
        if ((row.Input ?? row.Event) is not { Event: EventKind.Start } start || row.At != start.At || row.Node != start.Node)
            return row;
        var earlier = scene.Index.Events.Where(one => one.Node == start.Node && one.Id < start.Id).ToList();
        var crash = earlier.FindLast(one => one.Event is EventKind.Crash or EventKind.Start);
        if (crash is not { Variant: EventVariant.BeforeSave } || crash.Incarnation != start.Incarnation - 1)
            return row;
        bool hasSaved = earlier.Exists(one => one.Event == EventKind.Save && one.Iteration == crash.Iteration);
        string when = hasSaved ? "between two saves, so the second" : "before a save, so that save";
        return row with { Details = [$"{scene.Formatter.NameNode(start.Node)} crashed {when} never happened", .. row.Details] };
    }
}
