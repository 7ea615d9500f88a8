using Labs.Framework;

namespace Labs.Testing;

/// <summary>Draws the values of a step from the types of its words.</summary>
/// <param name="timeout">The time after which a usual solution gives up on another node.</param>
/// <param name="text">Draws a text. It gets the number of keys that the step has so far, or null if the text is not a key.</param>
internal sealed class WordDice(Dice dice, TimeSpan timeout, Func<int?, string> text)
{
    // Numbers are mostly near each other, so that amounts fit balances and operations meet. Limits are tried, too.
    private const int NumberAtLimitPercent = 15;
    private const int SmallNumberPercent = 50;
    private const int SmallNumbers = 10;

    // A key that is not a text is mostly one of the last few.
    private const int RecentKeys = 3;
    private const int RecentKeyPercent = 85;

    private const int ListLengthMax = 3;
    private const int TimeoutsMax = 3;
    private const int EndlessPercent = 40;

    private readonly Dictionary<IStepWord, List<object?>> _keys = new(ReferenceEqualityComparer.Instance);
    private int _keysOfStep;

    public Dice Dice => dice;

    /// <summary>Draws a value for each word of a step; returns null if one of the words has none.</summary>
    public object?[]? Draw(IReadOnlyList<IStepWord> words)
    {
        object?[] values = new object?[words.Count];
        _keysOfStep = 0;
        for (int i = 0; i < values.Length; i++)
        {
            if (!words[i].TryDraw(this, out values[i]))
                return null;
            if (words[i] is { IsKey: true, HasTexts: false })
                values[i] = Recent(words[i], values[i]);
        }

        return values;
    }

    public string Text(bool isKey) => text(isKey ? _keysOfStep++ : null);

    public TimeSpan Time() =>
        dice.Magnitude(1, Math.Max(1, (int)(TimeoutsMax * timeout.Ticks / TimeSpan.TicksPerMillisecond))).Milliseconds();

    public TimeSpan Duration() => dice.Chance(EndlessPercent) ? dice.OneOf(TimeSpan.Zero, SearchFaults.Forever) : Time();

    public int Number(int min, int max)
    {
        if (dice.Chance(NumberAtLimitPercent))
            return dice.OneOf(min, max);
        long middle = Math.Clamp(0, min, max);
        var (low, high) = dice.Chance(SmallNumberPercent) ? (middle - SmallNumbers, middle + SmallNumbers) : (min, max);
        return (int)dice.Random.NextInt64(Math.Max(min, low), Math.Min(max, high) + 1);
    }

    /// <summary>Draws a few different values of a word.</summary>
    public IEnumerable<object?> SomeOf(IStepWord word)
    {
        if (word.Values is [_, ..] all)
            return dice.Shuffled(dice.SomeOf(all));
        List<object?> some = [];
        for (int left = dice.Between(1, ListLengthMax); left > 0 && word.TryDraw(this, out object? value); left--)
            some.Add(value);
        return some.Distinct();
    }

    private object? Recent(IStepWord word, object? drawn)
    {
        if (!_keys.TryGetValue(word, out var recent))
            _keys.Add(word, recent = []);
        if (recent.Count >= RecentKeys && dice.Chance(RecentKeyPercent))
            return dice.Pick(recent[^RecentKeys..]);
        if (!recent.Contains(drawn))
            recent.Add(drawn);
        return drawn;
    }
}
