using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Follows the text of an append that the check has marked, to find the change that has doubled or overwritten it.</summary>
/// <param name="text">The appended text, as it stands inside the quotes of a field's value.</param>
internal sealed class AppendTrail(FieldHistory fields, string text)
{
    // The middle of a long value is not recorded, so only a clearly shorter value shows that the text is gone.
    private const int WholeValueLength = FieldLimits.Characters * 3 / 4;

    /// <summary>Returns the trail; null if no append is marked, or if the value of another one ends with the same text.</summary>
    public static AppendTrail? OfMarkedAppend(FailureScene scene)
    {
        var append = FailedOperation.WriteBefore(scene.Index, scene.Operation!);
        if (append is not { IsWrong: true, Begin.Operation: { Kind: nameof(OperationKind.Append), Value: [_, ..] value } })
            return null;
        var others = scene.Index.Operations.Where(other => other != append && other.Begin.Type == append.Begin.Type);
        bool isAmbiguous = others.Any(other => other.Begin.Operation?.Value?.EndsWith(value, StringComparison.Ordinal) == true);
        return isAmbiguous ? null : new AppendTrail(scene.Fields, FieldText.Quote(value)[1..^1]);
    }

    /// <summary>Returns the change that has appended the text for the second time, as "ab" -> "aba" does; null if there is none.</summary>
    /// <remarks>It may be long before the read, so this searches all changes, and not only those of a <see cref="KeyTrail"/>.</remarks>
    public EntryChange? FindSecondAppend(string node, List<int> entries)
    {
        var appends =
            from entry in entries
            from stepIndex in fields.ChangesOf(node, entry)
            where fields.After(stepIndex).TextOf(entry)?.EndsWith($"{text}\"", StringComparison.Ordinal) == true
            select new EntryChange(fields, node, entry, stepIndex);
        // A restart, a snapshot or a transfer can bring the same text again, without appending anything.
        return appends.DistinctBy(append => append.After.TextOf(append.Entry)).ElementAtOrDefault(1);
    }

    /// <summary>Returns the last change that has overwritten the text, as "[1]" -> "[2]" does; null if there is none.</summary>
    public EntryChange? FindOverwrite(List<EntryChange> changes) => changes.FindLast(change =>
        HasText(change.Before, change.Entry) && !HasText(change.After, change.Entry)
        && change.After.TextOf(change.Entry)?.Length < WholeValueLength);

    private bool HasText(NodeState state, int entry) => state.TextOf(entry)?.Contains(text, StringComparison.Ordinal) == true;
}
