using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recognizes a value that a server should have reacted to, such as a broadcast number, in the student's messages and fields, so
/// that a failure report can say how far the value got.</summary>
/// <remarks>Students design their own messages, so this is a text search. A long value such as 4711 is accepted anywhere. A short value
/// such as 7 also occurs by chance, for example as the number of a server. So it counts only in the message member that carries the
/// protocol's values, as in <c>Number = 7</c>. That member is inferred from the trace.</remarks>
/// <param name="Member">The name of that member; null if the value is long enough to be recognized anywhere.</param>
internal sealed record DemandedValue(string Text, string? Member)
{
    private const int UnambiguousLengthMin = 3;
    private const int SamplesMax = 10;

    /// <summary>Returns null if the value is short, and it is not clear which member carries it.</summary>
    public static DemandedValue? Of(string text, RunIndex index)
    {
        if (text.Length >= UnambiguousLengthMin)
            return new DemandedValue(text, Member: null);
        return MembersThatCarryValues(index) is [var member] ? new DemandedValue(text, member) : null;
    }

    /// <summary>Whether a message visibly carries the value.</summary>
    public bool IsIn(TraceEvent message) => HasWord(message, Member is null ? Text : $"{Member} = {Text}");

    /// <summary>Whether a message could carry the value: it has the text in any member, or the trace has truncated the message.</summary>
    public bool MayBeIn(TraceEvent message) => HasWord(message, Text) || RecordText.IsShortened(message.Value ?? "");

    /// <summary>Lists the places in a node's fields that hold the value, either as a value or as a key, as in <c>_seen[4711]</c>.</summary>
    /// <remarks>Each place is a <i>path</i>, an index into <see cref="FieldHistory.Paths"/>. For a value inside an item, such as
    /// <c>_log[0].Number</c>, the innermost such item is listed.</remarks>
    public IEnumerable<int> HoldersIn(NodeState state)
    {
        var fields = state.History;
        foreach (int path in fields.AllPaths.Where(state.Has))
        {
            string name = fields.Paths[path].Name;
            if (Member is null && name == $"[{Text}]")
                yield return path;
            else if (state.TextOf(path) == Text && (Member is null || name == Member))
                yield return fields.AncestryOf(path).FirstOrDefault(fields.IsItem, defaultValue: path);
        }
    }

    // Finds the members that carry the protocol's values in the student's requests. It samples the values of the run's first protocol
    // events, which have the variant Declared and store their value in Type. It then keeps only the members in which every sample appears,
    // which removes chance matches. A sample that appears in no request is skipped.
    private static List<string> MembersThatCarryValues(RunIndex index)
    {
        var values = index.Events.Where(happened => happened.Variant == EventVariant.Declared).Select(happened => happened.Type);
        var carriers = values.OfType<string>().Distinct().Take(SamplesMax).Select(MembersWith).Where(members => members.Count > 0);
        return carriers.DefaultIfEmpty([]).Aggregate((common, members) => common.FindAll(members.Contains));

        List<string> MembersWith(string value)
        {
            // A message's Value is its text, such as "Push { Number = 7 }", and its Content is a hash.
            var messages = index.Calls.Select(call => call.Send).Where(send => HasWord(send, value)).DistinctBy(send => send.Content);
            return [.. messages.SelectMany(send => RecordText.FieldsWith(send.Value!, value)).Distinct()];
        }
    }

    // A whole-word search: a match must have no letter or digit next to it, so that 17 doesn't count as 7.
    private static bool HasWord(TraceEvent message, string word)
    {
        string text = message.Value ?? "";
        int at = text.IndexOf(word, StringComparison.Ordinal);
        while (at >= 0)
        {
            if (!char.IsLetterOrDigit(text.ElementAtOrDefault(at - 1)) && !char.IsLetterOrDigit(text.ElementAtOrDefault(at + word.Length)))
                return true;
            at = text.IndexOf(word, at + 1, StringComparison.Ordinal);
        }

        return false;
    }
}
