namespace Labs.Testing;

/// <summary>Finds the <see cref="ValuePlace"/> from which a server has answered a wrong read, whatever the student's design.</summary>
/// <remarks>An append's text passes through many fields, such as a queue of requests, a log, and a cache of replies. Correct code removes
/// it from these all the time. The place that matters is one that agreed with the wrong answer when the server gave it: that place had
/// the wrong append as often as the answer did, and so it had the answer's first and last text, the <i>witnesses</i>.</remarks>
internal sealed class ValuePlaceChoice(FailureScene scene, WrongAppend append, string answerer)
{
    private readonly FieldHistory _fields = scene.Fields;
    private readonly NodeState _atAnswer = scene.StateOf(answerer);
    private readonly Dictionary<string, List<int>> _holders = [];

    private List<string> Witnesses => field ??= append.Writes.TextsIn(append.Read).FindAll(text => text != append.Text) is [_, ..] texts
        ? [.. texts.Take(1).Union(texts.TakeLast(1))]
        : [];

    /// <summary>Returns the place; null if none agrees with the answer, for example because the values are encoded.</summary>
    public ValuePlace? Find()
    {
        var holders = Witnesses.Prepend(append.Text).SelectMany(HoldersOf).Distinct().ToList();
        // An entry may contain the value twice, as in (Committed, Tentative), so each of its members is a candidate, too.
        var roots = holders.Select(holder => (Root: RootOf(holder), Shape: (string?)null));
        var members = holders.Select(holder => (Root: RootOf(holder), Shape: (string?)_fields.ShapeOf(holder)));
        return roots.Union(members)
            .Select(place => new ValuePlace(scene, append.Writes, HoldersOf, place.Root, place.Shape))
            .Where(AgreesWithAnswer)
            .OrderByDescending(place => place.IsEntryOfKey)
            .ThenBy(Transience)
            .FirstOrDefault();
    }

    /// <summary>Whether a place certainly stores the key's value. With fewer than two witnesses, a mere queue can agree, too.</summary>
    public bool IsCertain(ValuePlace place) => place.IsEntryOfKey || Witnesses.Count > 1;

    private List<int> HoldersOf(string text)
    {
        if (!_holders.TryGetValue(text, out var holders))
            _holders[text] = holders = scene.Contents.HoldersOf(text).FindAll(path => !IsInOtherEntry(path));
        return holders;

        bool IsInOtherEntry(int path) => _fields.AncestryOf(path).Any(scene.Key!.IsEntryOfOther);
    }

    // The key's entry, or else the outermost collection, or else the field itself.
    private int RootOf(int holder)
    {
        var items = _fields.AncestryOf(holder).Where(_fields.IsItem).ToList();
        return items.Count == 0 ? holder : items.LastOrDefault(scene.Key!.IsInNameOf, defaultValue: _fields.Paths[items[^1]].Parent);
    }

    private bool AgreesWithAnswer(ValuePlace place)
    {
        bool hasWitness = Witnesses.Count == 0 || Witnesses.Exists(text => place.Count(text, _atAnswer) > 0);
        return hasWitness && Witnesses.Prepend(append.Text).All(HasAsManyCopies);

        bool HasAsManyCopies(string text)
        {
            int missing = append.Writes.Count(text, append.Read) - place.Count(text, _atAnswer);
            return missing == 0 || (missing > 0 && place.IsPartlyUnknown(text, _atAnswer));
        }
    }

    // The store gets a text before a cache of replies does, and keeps it for longer than a queue does. Lower results are better.
    private int Transience(ValuePlace place) => Witnesses is [var first, ..]
        ? place.ChangesOf(first, answerer).FindLast(change => change.Before == 0)?.StepIndex ?? int.MaxValue
        : -(place.ChangesOf(append.Text, answerer).LastOrDefault()?.StepIndex ?? 0);
}
