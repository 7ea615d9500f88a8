namespace Labs.Testing;

/// <summary>Guesses which of the student's fields store a key's value, so that a failure report can watch them for a lost or doubled
/// append.</summary>
/// <remarks>
/// <para>An appended text also passes through queues, logs and caches, from which correct code removes it all the time. To tell the real
/// store from these, we look for fields that agreed with the wrong answer when the server gave it. We compare the number of copies of the
/// wrong append, and of up to two <i>witnesses</i>: the first and the last of the other writes in the answer.</para>
/// <para>For example, a get of "k" returns "[1][3][4]", which lacks "[2]". The witnesses are "[1]" and "[4]". <see cref="Find"/> then works
/// as follows:</para>
/// <list type="number">
/// <item>It lists the <i>holders</i>, the strings that have ever contained one of the three texts: say <c>_values["k"]</c>,
/// <c>_log[0].Value</c>, <c>_log[1].Value</c>, <c>_log[3].Value</c> and <c>_replies[7].Value</c>.</item>
/// <item>A value may be stored in pieces, so it widens each holder to a <i>root</i>, under which all copies are added up:
/// <c>_values["k"]</c>, <c>_log</c> and <c>_replies</c>.</item>
/// <item>It keeps the candidates that had "[1]" and "[4]" once each, and no "[2]". That rules out the log, which still has "[2]".</item>
/// <item>It prefers <c>_values["k"]</c> to the cache of replies, because it is named after the key. Ties go to the candidate that looks
/// least temporary.</item>
/// </list>
/// <para>Holders and roots are indexes into <see cref="FieldHistory.Paths"/>. A wrong guess makes the report point at correct code, so
/// check an edit with <c>AppendFactTests</c>, which tries several designs of a store.</para>
/// </remarks>
/// <param name="append">The lost or doubled append. It comes from a client's read of a key, so <c>scene.Key</c> is not null.</param>
/// <param name="answerer">The server that replied to the wrong read.</param>
internal sealed class ValuePlaceLocator(FailureScene scene, WrongAppend append, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly NodeState _atAnswer = scene.StateOf(answerer);
    private readonly Dictionary<string, List<int>> _holders = [];

    // TextsIn lists the written texts that the answer contains, in the order of the writes. If only one other text is there, Union makes it
    // the only witness.
    private List<string> Witnesses => field ??=
        append.Writes.TextsIn(append.ReadValue).FindAll(text => text != append.Text) is [_, ..] texts
            ? [.. texts.Take(1).Union(texts.TakeLast(1))]
            : [];

    /// <summary>Returns the place; null if none agrees with the answer, for example because the values are encoded.</summary>
    public ValuePlace? Find()
    {
        var holders = Witnesses.Prepend(append.Text).SelectMany(HoldersOf).Distinct().ToList();
        // Each root is a candidate as a whole. But if _values["k"] has the value in both Committed and Tentative, every text counts twice
        // there. So add a candidate that counts only the holder's member, such as Committed. ShapeOf names that member: it is the holder's
        // path without its keys and indexes.
        var roots = holders.Select(holder => (Root: RootOf(holder), Shape: (string?)null));
        var members = holders.Select(holder => (Root: RootOf(holder), Shape: (string?)_fields.ShapeOf(holder)));
        return roots.Union(members)
            .Select(place => new ValuePlace(scene, append.Writes, HoldersOf, place.Root, place.Shape))
            .Where(AgreesWithAnswer)
            .OrderByDescending(place => place.IsEntryOfKey)
            .ThenBy(Transience)
            .FirstOrDefault();
    }

    /// <summary>Whether a place certainly stores the key's value.</summary>
    /// <remarks>An item that is named after the key, such as <c>_values["k"]</c>, does. Any other place needs two witnesses, because with
    /// fewer, a mere queue can agree with the answer, too.</remarks>
    public bool IsCertain(ValuePlace place) => place.IsEntryOfKey || Witnesses.Count > 1;

    // Leaves out the holders that belong to another key or shard, such as _values["other"].
    private List<int> HoldersOf(string text)
    {
        if (!_holders.TryGetValue(text, out var holders))
            _holders[text] = holders = scene.Contents.HoldersOf(text).FindAll(path => !IsInOtherEntry(path));
        return holders;

        bool IsInOtherEntry(int path) => _fields.AncestryOf(path).Any(scene.Key!.IsEntryOfOther);
    }

    // There are three cases:
    // - A holder outside any collection, such as _value, is its own root.
    // - _values["k"][2] has the root _values["k"], the outermost item that is named after the key (IsInItemName).
    // - _log[3].Value has no such item, so its root is the outermost collection, _log. This is the default value below.
    private int RootOf(int holder)
    {
        // The collection items that enclose the holder, from the inside out. So the last is the outermost.
        var items = _fields.AncestryOf(holder).Where(_fields.IsItem).ToList();
        return items.Count == 0 ? holder : items.LastOrDefault(scene.Key!.IsInItemName, defaultValue: _fields.Paths[items[^1]].Parent);
    }

    private bool AgreesWithAnswer(ValuePlace place)
    {
        // The recorder of fields truncates large values, so a place may show fewer copies than it really has (IsPartlyUnknown). Such a
        // place may fall short of the answer. It must still show a witness, if there are any, or else every truncated place would agree.
        bool hasWitness = Witnesses.Count == 0 || Witnesses.Exists(text => place.CountCopies(text, _atAnswer) > 0);
        return hasWitness && Witnesses.Prepend(append.Text).All(HasAsManyCopies);

        bool HasAsManyCopies(string text)
        {
            int missing = append.Writes.CountCopies(text, append.ReadValue) - place.CountCopies(text, _atAnswer);
            return missing == 0 || (missing > 0 && place.IsPartlyUnknown(text, _atAnswer));
        }
    }

    // A heuristic for how temporary a place looks; lower is better. The real store gets a text before a cache of replies does, and keeps it
    // longer than a queue does. A higher StepIndex is later, and a place that never held the text comes last in both cases:
    // - With witnesses, the score is the last time that the first witness entered the place. The earliest wins: it has held it for longest.
    // - Without, the score is the last change of the wrong append's count, negated. The latest wins: a queue drops the text when it is
    //   executed, and the store loses it only afterwards.
    private int Transience(ValuePlace place) => Witnesses is [var first, ..]
        ? place.ChangesOf(first, answerer).FindLast(change => change.Before == 0)?.StepIndex ?? int.MaxValue
        : -(place.ChangesOf(append.Text, answerer).LastOrDefault()?.StepIndex ?? 0);
}
