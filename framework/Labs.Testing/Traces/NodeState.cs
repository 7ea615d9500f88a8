using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows what the student's fields held on one node at one moment of a run, so that a failure report can print and compare
/// them.</summary>
/// <remarks>
/// <para>The fields form a tree: <c>Store._table</c> contains <c>Store._table["k"]</c>, which contains <c>Store._table["k"].Version</c>.
/// Each such place is a <i>path</i>, and is passed as an index into <c>History.Paths</c>. Its children, which are an object's fields or a
/// collection's items, are its <i>parts</i>. This view copies nothing, but looks each path up in the run's
/// <see cref="FieldHistory"/>.</para>
/// <para>For <c>_table</c>, <see cref="TextOf"/> returns only the recorded size. <see cref="Describe"/> walks down the tree, and returns
/// <c>{["k"]=(Value="a", Version=2)}</c>. If another node has version 3, <see cref="Differences"/> returns the path of that version.</para>
/// <para>Lengths are in characters, and are goals rather than hard limits. After a change, run <c>FieldRecordingTests</c>,
/// <c>NotationTests</c> and <c>EndStateTests</c>.</para>
/// </remarks>
/// <param name="StepIndex">The moment: just after this <i>step</i>, an uninterrupted stretch of any node's code; -1 for the time before all
/// steps.</param>
internal sealed record NodeState(FieldHistory History, string Node, int StepIndex)
{
    private const int UsualLength = 64;

    // The least room in which content is still readable. Given less, an object shows only its type, and a simple value takes this much
    // anyway.
    private const int ReadableLengthMin = 24;

    // A collection of numbers gets more room, because the code usually bases its decisions on a number per server, such as a match index.
    private const int NumbersLength = 90;

    // A text that is too long by at most this many characters is not worth shortening.
    private const int ExcessLengthMax = 16;

    public bool Has(int path) => TextOf(path) is not null;

    public bool IsNullOrAbsent(int path) => TextOf(path) is null or ValueText.Null;

    /// <summary>Returns a simple value's text, a collection's size or an object's type; null if the path doesn't exist right now.</summary>
    public string? TextOf(int path) => History.TextAt(Node, path, StepIndex);

    /// <summary>Lists the fields or items that a path has right now.</summary>
    /// <remarks>In contrast, <c>History.PartsOf</c> lists all parts that the path has ever had.</remarks>
    public List<int> PartsOf(int path) => [.. History.PartsOf(path).Where(Has)];

    /// <summary>Returns the index of the last step that has changed a path, or anything inside it; -1 if there is none.</summary>
    public int LastChangeOf(int path) =>
        History.StepsThatChange(Node, path).LastOrDefault(stepIndex => stepIndex <= StepIndex, defaultValue: -1);

    /// <summary>Lists the innermost paths, at or inside a path, whose values differ in another state. Times and durations are
    /// ignored.</summary>
    public IEnumerable<int> Differences(int path, NodeState other)
    {
        if (History.Paths[path].IsTime)
            return [];
        bool isEqual = TextOf(path) == other.TextOf(path);
        // If one side lacks the whole value, listing each of its parts would add nothing.
        if (!isEqual && (IsNullOrAbsent(path) || other.IsNullOrAbsent(path)))
            return [path];
        List<int> inner = [.. History.PartsOf(path).SelectMany(part => Differences(part, other))];
        // The path itself is listed only if its own text differs and none of its parts does.
        return isEqual || inner.Count > 0 ? inner : [path];
    }

    /// <summary>Formats a value and its parts on one line of about the given length. A collection that doesn't fit shows only its
    /// size.</summary>
    public string Describe(int path, int length = UsualLength)
    {
        if (TextOf(path) is not { } text)
            return "absent";
        var parts = PartsOf(path);
        if (parts.Count == 0)
            return DescribeLeaf(text, Math.Max(length, ReadableLengthMin));
        // The last part decides, because a student's subclass of a collection has fields first, and then items.
        // Here, text is the collection's size or the object's type.
        return History.IsItem(parts[^1]) ? DescribeItems(parts, length) ?? text : DescribeObject(text, parts, length);
    }

    /// <summary>Formats a value that will be shown next to its counterpart in another state. If shortening would hide their difference, it
    /// shows the part around the difference instead.</summary>
    public string DescribeBeside(int path, NodeState other)
    {
        bool looksAlike = Describe(path) == other.Describe(path);
        return looksAlike && TextOf(path) is { } text && other.TextOf(path) is { } otherText && text != otherText
            ? TraceText.Contrast(text, otherText)
            : Describe(path);
    }

    /// <summary>Whether a path is an element of a set. A set is recorded like a dictionary, with the elements as keys and a dummy
    /// value.</summary>
    public bool IsSetElement(int path) => TextOf(path) == FieldText.SetItemValue;

    /// <summary>Formats an item of a collection with its key or index, as in <c>[0]=5</c>. An element of a set is shown without brackets or
    /// value.</summary>
    public string DescribeItem(int item, int length = UsualLength)
    {
        string name = History.Paths[item].Name;
        return IsSetElement(item) ? name[1..^1] : $"{name}={Describe(item, length)}";
    }

    // For example: {[0]=5, [1]=7}. Returns null if the items don't fit, or if the recorder has left out content (IsCut).
    private string? DescribeItems(List<int> items, int length)
    {
        // A text that ends in a digit is taken for a number.
        bool areNumbers = items.TrueForAll(item => TextOf(item) is [.., >= '0' and <= '9']);
        int room = areNumbers ? Math.Max(length, NumbersLength) : length;
        // Each item takes at least one character, so more than 'room' items can never fit. Take avoids formatting the rest of them.
        string text = $"{{{string.Join(", ", items.Take(room).Select(item => DescribeItem(item, room)))}}}";
        return text.Length <= room && !items.Exists(item => History.Paths[item].IsCut) ? text : null;
    }

    // For example: (Term=2, Command="a"). If there are several fields, each gets two thirds of the length. So the length shrinks with the
    // depth, until an object is reduced to Entry(...).
    private string DescribeObject(string type, List<int> fields, int length)
    {
        if (length < ReadableLengthMin)
            return $"{type}(...)";
        int room = fields.Count == 1 ? length : length / 3 * 2;
        var texts = fields.Select(part => $"{History.Paths[part].Name}={Describe(part, room)}");
        // SubtypeNameIn keeps a name such as Command.Put, because subtypes may have the same fields. It drops any other type name.
        return $"{FieldText.SubtypeNameIn(type)}({string.Join(", ", texts)})";
    }

    // Formats a value without parts, which may be JSON. A long value loses its middle. It keeps a third of the length from its start, and
    // half from its end, because that is where appends go. The remaining sixth leaves room for the dots.
    private static string DescribeLeaf(string value, int length)
    {
        // InReportNotation turns {"k":1} into {k=1}.
        string text = value is ['{' or '[', ..] ? ShortText.InReportNotation(value) : value;
        return text switch
        {
            _ when text.Length <= length + ExcessLengthMax => text,
            // InMiddle keeps the brackets balanced.
            ['{', .., '}'] or ['[', .., ']'] => Shortening.InMiddle(text, length / 3, length / 2),
            _ => $"{text[..(length / 3)]}...{text[^(length / 2)..]}",
        };
    }
}
