namespace Labs.EventualLab.Tests;

/// <summary>The writes of a key, each with the writes that it replaced.</summary>
/// <remarks>If several writes have the same text, a read doesn't show which of them its client has seen. It has seen those that the same
/// server accepted. So a write certainly replaces some writes, and perhaps others.</remarks>
internal sealed class SiblingHistory
{
    private readonly List<Write> _writes = [];

    /// <summary>Records that a client is about to write a value.</summary>
    /// <returns>The action that records that the write has returned.</returns>
    public Action Begin(int server, string value, SeenValues seen)
    {
        var write = new Write(_writes.Count, server, value, seen);
        _writes.Add(write);
        return () => write.HasHappened = true;
    }

    /// <summary>Records that the writes of these values certainly happened, because a server has them.</summary>
    public void Happened(IEnumerable<string> values)
    {
        foreach (var write in Identified(values))
            write.HasHappened = true;
    }

    /// <summary>Returns the first value that no client wrote.</summary>
    public string? InventedIn(IEnumerable<string> values) => values.FirstOrDefault(value => !Of(value).Any());

    /// <summary>Returns what a client has seen by reading a server's values: their writes, and all that these replaced.</summary>
    public SeenValues Seen(int server, IReadOnlyList<string> values, string context)
    {
        var accepted = values.SelectMany(Of).Where(write => write.Server == server && write.HasHappened);
        var certain = Identified(values).Union(accepted).SelectMany(write => write.Seen.Certain.Append(write.Number)).ToHashSet();
        return new SeenValues(certain.Select(number => _writes[number].Value).ToHashSet(), context)
        {
            Certain = certain,
            Possible = values.SelectMany(Of).SelectMany(write => write.Seen.Possible.Append(write.Number)).ToHashSet(),
        };
    }

    /// <summary>Describes the first difference between a server's values and those that no write has replaced.</summary>
    public string? ProblemOf(IReadOnlyList<string> values)
    {
        if (values.CountBy(value => value).Any(shown => shown.Value > Of(shown.Key).Count()))
            return "has a value twice";
        foreach (var write in _writes.Where(write => write.HasHappened))
        {
            if (!values.Contains(write.Value)
                && !_writes.Exists(other => MayHaveHappened(other) && other.Seen.Possible.Contains(write.Number)))
                return $"lacks \"{write.Value}\", which no write has replaced";
            if (values.Contains(write.Value) && Of(write.Value).All(equal => Replacement(equal) is not null))
                return $"has \"{write.Value}\", which was replaced by \"{Replacement(write)!.Value}\"";
        }

        return null;
    }

    private IEnumerable<Write> Of(string value) => _writes.Where(write => write.Value == value);

    private IEnumerable<Write> Identified(IEnumerable<string> values) =>
        values.Select(Of).Where(equal => equal.Count() == 1).SelectMany(one => one);

    private bool MayHaveHappened(Write write) => write.HasHappened || Of(write.Value).Count() > 1;

    private Write? Replacement(Write write) => _writes.Find(other => other.HasHappened && other.Seen.Certain.Contains(write.Number));

    private sealed record Write(int Number, int Server, string Value, SeenValues Seen)
    {
        public bool HasHappened { get; set; }
    }
}
