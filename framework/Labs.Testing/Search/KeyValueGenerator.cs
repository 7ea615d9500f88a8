namespace Labs.Testing;

/// <summary>Generates the random keys and values for the client operations of one trial.</summary>
/// <remarks>Most bugs need several operations on the same key, so keys come from a small pool, and the last key is often reused. Different
/// bugs need different values: unique values show which operation was lost or repeated, while equal values expose servers that recognize
/// duplicates by their content. So each trial first picks a <i>style</i> (swarm testing). Adding or reordering a random choice changes the
/// input that a seed generates.</remarks>
internal sealed class KeyValueGenerator(Dice dice)
{
    // Writes add new keys to the pool only up to this size.
    private const int KeysMax = 6;

    private string[] _keys = ["k"];

    // The pool of values; empty if the style generates a fresh value each time.
    private IReadOnlyList<string> _repeatingValues = [];

    private string? _lastKey;
    private int _newKeyPercent;
    private int _oldValuePercent;
    private int _uniqueValueCount;

    /// <summary>The key that <see cref="NextKey"/> returned last, or initially the first key of the pool.</summary>
    public string Key => _lastKey ??= _keys[0];

    /// <summary>Picks the trial's style: one key or several, plain or unusual texts, and unique or repeating values.</summary>
    /// <param name="mayRepeat">Whether values may repeat. If not, they are <c>[1]</c>, <c>[2]</c> and so on.</param>
    public void DrawStyle(bool mayRepeat)
    {
        // Unusual keys come from a single group of edge-case strings that are easily confused, so that similar keys meet in one trial.
        _keys = dice.Chance(ClientTuning.UnusualKeys)
            ? [.. dice.Shuffled(dice.Pick(UnusualTexts.Groups)).Take(dice.Pick(ClientTuning.UnusualKeyCounts))]
            : ((string[])["k", "K", "m"])[..dice.Pick(ClientTuning.PlainKeyCounts)];
        _repeatingValues = !mayRepeat || dice.Chance(ClientTuning.UniqueValues) ? [] : DrawRepeatingValues();
        (_newKeyPercent, _oldValuePercent) = (dice.Pick(ClientTuning.NewKey), mayRepeat ? dice.Pick(ClientTuning.OldValue) : 0);
    }

    /// <summary>Picks the key of the next operation: the last key again, any key of the pool, or, for a write, sometimes a new
    /// key.</summary>
    public string NextKey(bool isWrite)
    {
        if (isWrite && _keys.Length < KeysMax && dice.Chance(_newKeyPercent))
            _keys = [.. _keys, _lastKey = $"k{_keys.Length}"];
        else if (dice.Chance(ClientTuning.OtherKey) || _lastKey is null)
            _lastKey = dice.Pick(_keys);
        return _lastKey;
    }

    /// <summary>Picks a key other than <see cref="Key"/>, for an operation that takes two keys.</summary>
    public string OtherKey()
    {
        if (_keys.Length == 1)
            _keys = [.. _keys, "k1"];
        return dice.Pick(Array.FindAll(_keys, key => key != Key));
    }

    public string NextValue() => _repeatingValues.Count > 0 ? dice.Pick(_repeatingValues) : $"[{++_uniqueValueCount}]";

    /// <summary>Picks a value, and sometimes reuses the second or third most recent one, as in A, B, A.</summary>
    /// <remarks>A server that has missed the write of B may wrongly skip the second write of A, because the value seems
    /// unchanged.</remarks>
    /// <param name="earlier">The values written so far, oldest first.</param>
    public string NextValue(IReadOnlyList<string> earlier) =>
        earlier.Count > 1 && dice.Chance(_oldValuePercent) ? dice.Pick(earlier.TakeLast(3).SkipLast(1).ToList()) : NextValue();

    private IReadOnlyList<string> DrawRepeatingValues() => dice.Chance(ClientTuning.TwoValues)
        ? ["x", dice.OneOf("y", "y", "")]
        : ["", .. dice.Shuffled(UnusualTexts.All).Take(ClientTuning.UnusualValueCount)];
}
