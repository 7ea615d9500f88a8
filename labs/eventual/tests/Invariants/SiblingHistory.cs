namespace Labs.EventualLab.Tests;

/// <summary>Records the writes of one key in part D, to work out which values the servers must hold once they have converged.</summary>
/// <remarks>
/// <para>A write replaces the writes that its client has read. If two clients write "book" and "lamp" without reading, both values must
/// remain, as <i>siblings</i>. If a client then reads both and writes "pen", only "pen" must remain. Replacing is transitive: a later write
/// that replaces "pen" also replaces "book" and "lamp".</para>
/// <para>A read shows only values, so it can be ambiguous. Suppose that servers 0 and 1 each accept a write of "x". A client reads "x" on
/// server 2, and writes "y". It may have seen either write or both, so "x" may remain or vanish. To allow for this,
/// <see cref="InferSeenValues"/> turns a read into two sets: the writes that were certainly seen, and those that were possibly seen.
/// <see cref="Begin"/> stores both with the client's next write, and <see cref="FindMismatch"/> judges a server by them.</para>
/// <para>Any doubt must favor the submission: a value may be missing if it was possibly replaced, and may be present unless it was
/// certainly replaced. Likewise, a write that was interrupted by a crash may or may not have happened.</para>
/// </remarks>
internal sealed class SiblingHistory
{
    private readonly List<Write> _writes = [];

    /// <summary>Records that a client is about to write a value on a server, after having read <paramref name="seen"/>.</summary>
    /// <returns>The action to call when the write returns. Until then, it is unknown whether the write has happened.</returns>
    public Action Begin(int server, string value, SeenValues seen)
    {
        var write = new Write(_writes.Count, server, value, seen);
        _writes.Add(write);
        return () => write.HasHappened = true;
    }

    /// <summary>Records that a server shows these values, which proves that their writes happened, even if they never returned.</summary>
    /// <remarks>A value that several writes share proves nothing about any one of them, and is ignored.</remarks>
    public void RecordShownValues(IEnumerable<string> values)
    {
        foreach (var write in UnambiguousWrites(values))
            write.HasHappened = true;
    }

    /// <summary>Returns the first value that no client wrote; <see langword="null"/> if there is none.</summary>
    public string? FindInventedValue(IEnumerable<string> values) => values.FirstOrDefault(value => !WritesOf(value).Any());

    /// <summary>Returns what a client has seen by reading these values on a server: their writes, and all writes that those
    /// replaced.</summary>
    /// <remarks><paramref name="context"/> is the store's own, opaque account of the read. It is just kept for the next write.</remarks>
    public SeenValues InferSeenValues(int server, IReadOnlyList<string> values, string context)
    {
        // A server never loses a write that it has accepted, even in a crash. So if it shows a value, the read covers all of its own writes
        // of that value.
        var acceptedHere = values.SelectMany(WritesOf).Where(write => write.Server == server && write.HasHappened);
        // Certainly seen: those writes, the writes that a unique value identifies, and all that any of them certainly replaced.
        var certain = UnambiguousWrites(values).Union(acceptedHere)
            .SelectMany(write => write.Seen.CertainWrites.Append(write.Number)).ToHashSet();
        return new SeenValues(certain.Select(number => _writes[number].Value).ToHashSet(), context)
        {
            CertainWrites = certain,
            // Possibly seen: every write of any of the values, and all that any of them possibly replaced.
            PossibleWrites = values.SelectMany(WritesOf).SelectMany(write => write.Seen.PossibleWrites.Append(write.Number)).ToHashSet(),
        };
    }

    /// <summary>Compares a server's values with those that no write has replaced. Servers may differ until they have had time to
    /// converge.</summary>
    /// <returns>The first difference, worded to follow the server's name; <see langword="null"/> if there is none.</returns>
    public string? FindMismatch(IReadOnlyList<string> values)
    {
        // Siblings may be equal, but a value can't appear more often than it was written. The message says "twice" for any excess.
        if (values.CountBy(value => value).Any(shown => shown.Value > WritesOf(shown.Key).Count()))
            return "has a value twice";
        foreach (var write in _writes.Where(write => write.HasHappened))
        {
            // A value must be present unless some write may have replaced it.
            if (!values.Contains(write.Value)
                && !_writes.Exists(other => MayHaveHappened(other) && other.Seen.PossibleWrites.Contains(write.Number)))
                return $"lacks \"{write.Value}\", which no write has replaced";
            // A value must be gone only if every write of that value was certainly replaced.
            if (values.Contains(write.Value) && WritesOf(write.Value).All(sameValue => CertainReplacementOf(sameValue) is not null))
                return $"has \"{write.Value}\", which was replaced by \"{CertainReplacementOf(write)!.Value}\"";
        }

        return null;
    }

    private IEnumerable<Write> WritesOf(string value) => _writes.Where(write => write.Value == value);

    // The writes of those values that were written exactly once.
    private IEnumerable<Write> UnambiguousWrites(IEnumerable<string> values) =>
        values.Select(WritesOf).Where(sameValue => sameValue.Count() == 1).SelectMany(single => single);

    // A write with a unique value gets HasHappened as soon as a server shows that value, so without the flag, it has left no trace. A write
    // that shares its value with another can't be identified in this way, so it gets the benefit of the doubt.
    private bool MayHaveHappened(Write write) => write.HasHappened || WritesOf(write.Value).Count() > 1;

    private Write? CertainReplacementOf(Write write) =>
        _writes.Find(other => other.HasHappened && other.Seen.CertainWrites.Contains(write.Number));

    // Number is the index in _writes, Server is the id of the server that was asked, and Seen is what the client had read.
    private sealed record Write(int Number, int Server, string Value, SeenValues Seen)
    {
        // False means "unknown", and not that the write has failed.
        public bool HasHappened { get; set; }
    }
}
