using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The fields of one node just after a step. See <see cref="FieldHistory"/> for paths and steps.</summary>
/// <param name="StepIndex">The last step of any node that counts; -1 for the time before all steps.</param>
internal sealed record NodeState(FieldHistory History, string Node, int StepIndex)
{
    private const int UsualLength = 64;
    private const int LengthMin = 24;

    // A collection of numbers gets more room, because a number for each server is usually what the code has decided by.
    private const int NumbersLength = 90;

    // A text that is too long by at most this many characters is not worth a cut.
    private const int Tolerance = 16;

    public bool Has(int path) => TextOf(path) is not null;

    public bool IsNullOrAbsent(int path) => TextOf(path) is null or ValueText.Null;

    /// <summary>Returns a value, or only the size or type of one with parts; null if the path doesn't exist.</summary>
    public string? TextOf(int path) => History.TextAt(Node, path, StepIndex);

    public List<int> PartsOf(int path) => [.. History.PartsOf(path).Where(Has)];

    /// <summary>Returns the index of the last step that has changed a path, or anything inside it; -1 if there is none.</summary>
    public int LastChangeOf(int path) => History.ChangesOf(Node, path).LastOrDefault(stepIndex => stepIndex <= StepIndex, defaultValue: -1);

    /// <summary>Lists the paths inside a path whose values differ from those of another state. Times are not compared.</summary>
    public IEnumerable<int> Differences(int path, NodeState other)
    {
        if (History.Paths[path].IsTime)
            return [];
        bool isEqual = TextOf(path) == other.TextOf(path);
        // If one side lacks the whole value, its parts say nothing more.
        if (!isEqual && (IsNullOrAbsent(path) || other.IsNullOrAbsent(path)))
            return [path];
        List<int> inner = [.. History.PartsOf(path).SelectMany(part => Differences(part, other))];
        return isEqual || inner.Count > 0 ? inner : [path];
    }

    /// <summary>Writes a value on one line, with as many of its parts as fit into about this many characters.</summary>
    public string Describe(int path, int length = UsualLength)
    {
        if (TextOf(path) is not { } text)
            return "absent";
        var parts = PartsOf(path);
        if (parts.Count == 0)
            return DescribePlain(text, Math.Max(length, LengthMin));
        return History.IsItem(parts[^1]) ? DescribeItems(parts, length) ?? text : DescribeObject(text, parts, length);
    }

    /// <summary>Writes a value that differs from that of another state. If both would look alike, it shows where they differ.</summary>
    public string DescribeBeside(int path, NodeState other)
    {
        bool looksAlike = Describe(path) == other.Describe(path);
        return looksAlike && TextOf(path) is { } text && other.TextOf(path) is { } otherText && text != otherText
            ? TraceText.Contrast(text, otherText)
            : Describe(path);
    }

    /// <summary>Whether a path is a member of a set, which has no value besides its name.</summary>
    public bool IsMember(int path) => TextOf(path) == FieldText.Member;

    /// <summary>Writes an item of a collection with its key or index.</summary>
    public string DescribeItem(int item, int length = UsualLength)
    {
        string name = History.Paths[item].Name;
        return IsMember(item) ? name[1..^1] : $"{name}={Describe(item, length)}";
    }

    // For example: {[0]=5, [1]=7}. Returns null if the items don't fit, or if one was recorded only in part.
    private string? DescribeItems(List<int> items, int length)
    {
        bool areNumbers = items.TrueForAll(item => TextOf(item) is [.., >= '0' and <= '9']);
        int room = areNumbers ? Math.Max(length, NumbersLength) : length;
        // Each item needs at least one character, so no more items are written than there is room for characters.
        string text = $"{{{string.Join(", ", items.Take(room).Select(item => DescribeItem(item, room)))}}}";
        return text.Length <= room && !items.Exists(item => History.Paths[item].IsCut) ? text : null;
    }

    // For example: (Term=2, Command="a"). Each of several members gets two thirds of the room, so deep objects end as Entry(...).
    private string DescribeObject(string type, List<int> members, int length)
    {
        if (length < LengthMin)
            return $"{type}(...)";
        int room = members.Count == 1 ? length : length / 3 * 2;
        var texts = members.Select(member => $"{History.Paths[member].Name}={Describe(member, room)}");
        return $"{FieldText.KindIn(type)}({string.Join(", ", texts)})";
    }

    // A long value loses its middle. Its end stays, because that is where appends go.
    private static string DescribePlain(string value, int length)
    {
        string text = value is ['{' or '[', ..] ? ShortText.InReportNotation(value) : value;
        return text switch
        {
            _ when text.Length <= length + Tolerance => text,
            ['{', .., '}'] or ['[', .., ']'] => Shortening.InMiddle(text, length / 3, length / 2),
            _ => $"{text[..(length / 3)]}...{text[^(length / 2)..]}",
        };
    }
}
