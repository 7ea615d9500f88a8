namespace Labs.RaftLab;

/// <summary>The log, with entries from index 1 (5.3). A snapshot may have replaced the first ones (7).</summary>
/// <remarks>The last entry that the snapshot covers counts as the one before the first entry. Without a snapshot, that is entry 0 of term
/// 0, which all logs share.</remarks>
internal sealed class RaftLog(int lastIncludedIndex, int lastIncludedTerm, IEnumerable<LogEntry> entries)
{
    private readonly List<LogEntry> _entries = [.. entries];

    public int LastIncludedIndex { get; private set; } = lastIncludedIndex;

    public int LastIncludedTerm { get; private set; } = lastIncludedTerm;

    /// <summary>The entries after the snapshot.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    public int LastIndex => LastIncludedIndex + _entries.Count;

    public int LastTerm => TermAt(LastIndex);

    public LogEntry this[int index] => _entries[Place(index)];

    public int TermAt(int index) => index == LastIncludedIndex ? LastIncludedTerm : this[index].Term;

    /// <summary>Whether this log has the entry with this index and term. If so, all entries before it are equal, too (5.3).</summary>
    /// <remarks>Use it only for logs of elected leaders. This log's snapshot covers only committed entries, and such a leader has them,
    /// too (5.4.3, 'leader completeness').</remarks>
    public bool Has(int index, int term) => index < LastIncludedIndex || (index <= LastIndex && TermAt(index) == term);

    /// <summary>Whether a candidate's log is at least as up to date as this one (5.4.1). The later last term wins, then the longer
    /// log.</summary>
    public bool IsNoNewerThan(int lastLogIndex, int lastLogTerm) =>
        lastLogTerm > LastTerm || (lastLogTerm == LastTerm && lastLogIndex >= LastIndex);

    /// <summary>Returns the last index at which this log can match another one that has the given term at the given index.</summary>
    /// <remarks>Terms never decrease along a log, so up to the given index, the other log has no later term. If even the snapshot's last
    /// entry has a later term, the result is less than that entry's index.</remarks>
    public int LastPossibleMatch(int index, int term)
    {
        index = Math.Min(index, LastIndex);
        while (index >= LastIncludedIndex && TermAt(index) > term)
            index--;
        return index;
    }

    public void Append(LogEntry entry) => _entries.Add(entry);

    /// <summary>Returns a copy of the entries from an index on.</summary>
    public IReadOnlyList<LogEntry> From(int index) => _entries.GetRange(Place(index), LastIndex - index + 1);

    /// <summary>Appends a leader's entries (figure 2, AppendEntries, steps 3 and 4).</summary>
    /// <remarks>Removes entries only if there is a conflict, because the message may be old, and this log may have newer entries.</remarks>
    /// <returns>Whether anything changed.</returns>
    public bool Merge(int prevLogIndex, IReadOnlyList<LogEntry> entries)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            var index = prevLogIndex + 1 + i;
            if (Has(index, entries[i].Term))
                continue;

            _entries.RemoveRange(Place(index), LastIndex - index + 1);
            _entries.AddRange(entries.Skip(i));
            return true;
        }

        return false;
    }

    /// <summary>Removes the entries that a snapshot covers (7). Later entries stay only if the log has the snapshot's last entry (figure
    /// 13, steps 6 and 7).</summary>
    public void DropUpTo(int index, int term)
    {
        if (Has(index, term))
            _entries.RemoveRange(0, index - LastIncludedIndex);
        else
            _entries.Clear();
        (LastIncludedIndex, LastIncludedTerm) = (index, term);
    }

    private int Place(int index) => index - LastIncludedIndex - 1;
}
