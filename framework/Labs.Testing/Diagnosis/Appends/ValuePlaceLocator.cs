namespace Labs.Testing;

/// <summary>Guesses which of the student's fields store the value that a wrong read returned, so that a diagnosis can watch those fields
/// for the loss or duplication of an append.</summary>
/// <remarks>
/// <para>An append's text passes through many fields, such as a queue of requests, a log, and a cache of replies. Correct code removes it
/// from these all the time. The place that matters is one that agreed with the wrong answer when the server gave it.</para>
/// <para>To test that, we count the copies of the wrong append and of two <i>witnesses</i>: the first and the last of the other writes that
/// the answer contains. For example, if the answer "[1][3][4]" lacks "[2]", the place must have had "[1]" and "[4]" once each, and no
/// "[2]".</para>
/// <para>A <i>path</i> is a number that identifies a field or an item of a collection. A <i>holder</i> of a text is a path that has ever
/// contained the text. A <i>place</i> consists of the strings under one path, its <i>root</i>. It can be restricted to the paths of one
/// <i>shape</i>, which are those that differ only in their keys and indexes.</para>
/// </remarks>
/// <param name="answerer">The server that replied to the wrong read.</param>
internal sealed class ValuePlaceLocator(FailureScene scene, WrongAppend append, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly NodeState _atAnswer = scene.StateOf(answerer);
    private readonly Dictionary<string, List<int>> _holders = [];

    private List<string> Witnesses => field ??=
        append.Writes.TextsIn(append.ReadValue).FindAll(text => text != append.Text) is [_, ..] texts
            ? [.. texts.Take(1).Union(texts.TakeLast(1))]
            : [];

    /// <summary>Returns the place; null if none agrees with the answer, for example because the values are encoded.</summary>
    public ValuePlace? Find()
    {
        var holders = Witnesses.Prepend(append.Text).SelectMany(HoldersOf).Distinct().ToList();
        // Each holder's root is a candidate as a whole. But an entry may contain the value twice, as in (Committed, Tentative), so the root
        // is also a candidate when restricted to the holder's own member.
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

    // Leaves out the holders inside the entry of another key or shard.
    private List<int> HoldersOf(string text)
    {
        if (!_holders.TryGetValue(text, out var holders))
            _holders[text] = holders = scene.Contents.HoldersOf(text).FindAll(path => !IsInOtherEntry(path));
        return holders;

        bool IsInOtherEntry(int path) => _fields.AncestryOf(path).Any(scene.Key!.IsEntryOfOther);
    }

    // Returns the key's entry that contains the holder, or else the outermost collection that does, or else the holder itself. The ancestry
    // runs from the inside out.
    private int RootOf(int holder)
    {
        var items = _fields.AncestryOf(holder).Where(_fields.IsItem).ToList();
        return items.Count == 0 ? holder : items.LastOrDefault(scene.Key!.IsInItemName, defaultValue: _fields.Paths[items[^1]].Parent);
    }

    private bool AgreesWithAnswer(ValuePlace place)
    {
        // A truncated place may have fewer copies than the answer, but it must show at least one witness, if there are any.
        bool hasWitness = Witnesses.Count == 0 || Witnesses.Exists(text => place.CountCopies(text, _atAnswer) > 0);
        return hasWitness && Witnesses.Prepend(append.Text).All(HasAsManyCopies);

        bool HasAsManyCopies(string text)
        {
            int missing = append.Writes.CountCopies(text, append.ReadValue) - place.CountCopies(text, _atAnswer);
            return missing == 0 || (missing > 0 && place.IsPartlyUnknown(text, _atAnswer));
        }
    }

    // Ranks how much a place looks like temporary storage; lower is better. The real store gets a text before a cache of replies does, and
    // keeps it longer than a queue does. So prefer the place that has held the first witness for longest or, without witnesses, the place
    // whose count of the wrong append changed last. ChangesOf lists the changes of a text's count, and a higher StepIndex is later.
    private int Transience(ValuePlace place) => Witnesses is [var first, ..]
        ? place.ChangesOf(first, answerer).FindLast(change => change.Before == 0)?.StepIndex ?? int.MaxValue
        : -(place.ChangesOf(append.Text, answerer).LastOrDefault()?.StepIndex ?? 0);
}
