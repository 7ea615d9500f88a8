namespace Labs.Testing;

/// <summary>Draws the keys and values of a trial: one key or many, plain or unusual, and values that differ or repeat.</summary>
internal sealed class TextDraw(Dice dice)
{
    private const int KeysMax = 6;

    private string[] _keys = ["k"];
    private IReadOnlyList<string> _values = [];
    private string? _key;
    private int _newKeyPercent;
    private int _oldValuePercent;
    private int _written;

    /// <summary>The key that was drawn last.</summary>
    public string Key => _key ??= _keys[0];

    /// <summary>Draws which keys and values the trial has.</summary>
    /// <param name="mayRepeat">Whether values may repeat. If not, they are <c>[1]</c>, <c>[2]</c> and so on.</param>
    public void DrawStyle(bool mayRepeat)
    {
        _keys = dice.Chance(ClientOdds.UnusualKeys)
            ? [.. dice.Shuffled(dice.Pick(UnusualTexts.Groups)).Take(dice.Pick(ClientOdds.UnusualKeyCounts))]
            : ((string[])["k", "K", "m"])[..dice.Pick(ClientOdds.PlainKeyCounts)];
        _values = !mayRepeat || dice.Chance(ClientOdds.UniqueValues) ? [] : DrawRepeatingValues();
        (_newKeyPercent, _oldValuePercent) = (dice.Pick(ClientOdds.NewKey), mayRepeat ? dice.Pick(ClientOdds.OldValue) : 0);
    }

    /// <summary>Draws the key of an operation. Only a write gets a new one.</summary>
    public string NextKey(bool isWrite)
    {
        if (isWrite && _keys.Length < KeysMax && dice.Chance(_newKeyPercent))
            _keys = [.. _keys, _key = $"k{_keys.Length}"];
        else if (dice.Chance(ClientOdds.OtherKey) || _key is null)
            _key = dice.Pick(_keys);
        return _key;
    }

    /// <summary>Draws a key other than the last one, for an operation that has two.</summary>
    public string OtherKey()
    {
        if (_keys.Length == 1)
            _keys = [.. _keys, "k1"];
        return dice.Pick(Array.FindAll(_keys, key => key != Key));
    }

    public string NextValue() => _values.Count > 0 ? dice.Pick(_values) : $"[{++_written}]";

    /// <summary>Draws a value, which may be one of those before the last. A server that has missed some writes may wrongly skip one that
    /// brings an old value back.</summary>
    public string NextValue(IReadOnlyList<string> earlier) =>
        earlier.Count > 1 && dice.Chance(_oldValuePercent) ? dice.Pick(earlier.TakeLast(3).SkipLast(1).ToList()) : NextValue();

    private IReadOnlyList<string> DrawRepeatingValues() => dice.Chance(ClientOdds.TwoValues)
        ? ["x", dice.OneOf("y", "y", "")]
        : ["", .. dice.Shuffled(UnusualTexts.All).Take(ClientOdds.UnusualValueCount)];
}
