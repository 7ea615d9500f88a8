using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recognizes the value of a protocol's event in the student's messages and fields.</summary>
/// <remarks>A value such as 4711 is recognized anywhere. A short one such as 7 also occurs by chance, for example as the number of a
/// server. So it counts only in the member that carries such values, as in <c>Number = 7</c>.</remarks>
/// <param name="Member">The name of that member; null if the value is long enough by itself.</param>
internal sealed record DemandedValue(string Text, string? Member)
{
    private const int UniqueLengthMin = 3;
    private const int SamplesMax = 10;

    /// <summary>Returns null if the value is short, and it is not clear which member carries it.</summary>
    public static DemandedValue? Of(string text, RunIndex index)
    {
        if (text.Length >= UniqueLengthMin)
            return new DemandedValue(text, Member: null);
        return MembersThatCarryValues(index) is [var member] ? new DemandedValue(text, member) : null;
    }

    public bool IsIn(TraceEvent message) => HasWord(message, Member is null ? Text : $"{Member} = {Text}");

    /// <summary>Whether a message has the value in any member, or may have it in a part that the trace has left out.</summary>
    public bool MayBeIn(TraceEvent message) => HasWord(message, Text) || RecordText.IsShortened(message.Value ?? "");

    /// <summary>Lists the paths that hold the value: as a key, <c>_seen[4711]</c>, or as a value. For a value inside an item, such as
    /// <c>_log[0].Number</c>, that is the item.</summary>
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

    // Takes the run's first values, and returns the members in which each of them is sent, if it is sent at all.
    private static List<string> MembersThatCarryValues(RunIndex index)
    {
        var values = index.Events.Where(happened => happened.Variant == EventVariant.Declared).Select(happened => happened.Type);
        var carriers = values.OfType<string>().Distinct().Take(SamplesMax).Select(MembersWith).Where(members => members.Count > 0);
        return carriers.DefaultIfEmpty([]).Aggregate((common, members) => common.FindAll(members.Contains));

        List<string> MembersWith(string value)
        {
            var messages = index.Calls.Select(call => call.Send).Where(send => HasWord(send, value)).DistinctBy(send => send.Content);
            return [.. messages.SelectMany(send => RecordText.FieldsWith(send.Value!, value)).Distinct()];
        }
    }

    // Whether a message has a text with no letter or digit next to it. So 17 doesn't count as 7.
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
