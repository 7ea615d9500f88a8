using Labs.Framework;

namespace Labs.Testing;

/// <summary>Generates random arguments for the operations of a randomized test, so that a lab only has to declare their types.</summary>
/// <remarks>
/// <para>Uniformly random arguments would rarely interact: each transfer would name unknown accounts, and an amount that nobody has. So
/// this class favors small numbers, the ends of ranges, and recently used keys. A <i>key</i> is an argument that selects a part of the
/// service's state, as an account's name does.</para>
/// <para>For <c>transfer(from, to, amount)</c>, <see cref="Draw"/> gets three <i>words</i> (<see cref="StepWord{T}"/>), each of which
/// describes one parameter. It asks each word for a value, and the word calls back the method for its type. Here that is <see cref="Text"/>
/// twice and then <see cref="Number"/>, which may give <c>("k", "m", 7)</c>.</para>
/// <para>The constants are heuristics. Changing one, or adding, removing or reordering a random choice, changes the steps that a seed
/// produces. Then raise <see cref="Release.SameDeclaredPlansSince"/>, and run <c>.ci/long --only declared</c> to check that known bugs are
/// still found.</para>
/// </remarks>
/// <param name="timeout">The time after which a typical solution gives up on another node. It sets the scale of random times.</param>
/// <param name="text">Generates a string. For a key, it gets the key's index among the step's string keys: 0 for <c>from</c>, and 1 for
/// <c>to</c>. So it can make the second key differ from the first. For any other string, it gets null.</param>
internal sealed class ArgumentGenerator(Dice dice, TimeSpan timeout, Func<int?, string> text)
{
    // Some numbers are an end of their range. Many others are close to zero, so that operations interact: for example, a withdrawal then
    // has a chance to fit a balance.
    private const int NumberAtLimitPercent = 15;
    private const int SmallNumberPercent = 50;
    private const int SmallNumberRadius = 10;

    // Once a few keys exist, a key that is not a string usually reuses one of the newest.
    private const int RecentKeys = 3;
    private const int RecentKeyPercent = 85;

    private const int ListLengthMax = 3;

    // The longest random time, as a multiple of the timeout.
    private const int TimeoutsMax = 3;

    private const int ZeroOrForeverPercent = 40;

    // For each parameter whose keys are not strings, the distinct keys that it has produced, oldest first.
    private readonly Dictionary<IStepParameter, List<object?>> _earlierKeys = new(ReferenceEqualityComparer.Instance);
    private int _textKeysInStep;

    public Dice Dice => dice;

    /// <summary>Generates a value for each parameter of a step.</summary>
    /// <returns>Null if some parameter has neither a generator nor a valid example, such as a choice from an empty list.</returns>
    public object?[]? Draw(IReadOnlyList<IStepParameter> words)
    {
        object?[] values = new object?[words.Count];
        _textKeysInStep = 0;
        for (int i = 0; i < values.Length; i++)
        {
            if (!words[i].TryDraw(this, out values[i]))
                return null;
            // Only keys without strings, such as numbers, are reused here. For keys with strings (HasTexts), the "text" callback does that.
            if (words[i] is { IsKey: true, HasTexts: false })
                values[i] = ChooseKey(words[i], values[i]);
        }

        return values;
    }

    public string Text(bool isKey) => text(isKey ? _textKeysInStep++ : null);

    /// <summary>Generates a time between 1 ms and a few timeouts, in which each order of magnitude is about equally likely.</summary>
    public TimeSpan Time() =>
        dice.Magnitude(min: 1, max: Math.Max(1, (int)(TimeoutsMax * timeout.Ticks / TimeSpan.TicksPerMillisecond))).Milliseconds();

    /// <summary>Generates the length of a fault, which may also be zero or endless.</summary>
    public TimeSpan Duration() => dice.Chance(ZeroOrForeverPercent) ? dice.OneOf(TimeSpan.Zero, SearchFaults.Forever) : Time();

    public int Number(int min, int max)
    {
        if (dice.Chance(NumberAtLimitPercent))
            return dice.OneOf(min, max);
        long nearestToZero = Math.Clamp(0, min, max);
        var (low, high) = dice.Chance(SmallNumberPercent)
            ? (nearestToZero - SmallNumberRadius, nearestToZero + SmallNumberRadius)
            : (min, max);
        return (int)dice.Random.NextInt64(Math.Max(min, low), Math.Min(max, high) + 1);
    }

    /// <summary>Generates distinct items for a list: a shuffled subset if the items come from a fixed choice, and otherwise a few random
    /// values.</summary>
    public IEnumerable<object?> SomeOf(IStepParameter word)
    {
        if (word.Values is [_, ..] all)
            return dice.Shuffled(dice.SomeOf(all));
        List<object?> some = [];
        for (int left = dice.Between(1, ListLengthMax); left > 0 && word.TryDraw(this, out object? value); left--)
            some.Add(value);
        return some.Distinct();
    }

    // Usually returns one of the parameter's newest keys. Otherwise it remembers and returns the key that was just drawn.
    private object? ChooseKey(IStepParameter word, object? drawn)
    {
        if (!_earlierKeys.TryGetValue(word, out var keys))
            _earlierKeys.Add(word, keys = []);
        if (keys.Count >= RecentKeys && dice.Chance(RecentKeyPercent))
            return dice.Pick(keys[^RecentKeys..]);
        if (!keys.Contains(drawn))
            keys.Add(drawn);
        return drawn;
    }
}
