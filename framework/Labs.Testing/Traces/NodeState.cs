using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The fields of one node just after a step.</summary>
internal sealed record NodeState(FieldHistory History, string Node, int StepIndex)
{
    private const int UsualLength = 64;
    private const int NumbersLength = 90;
    private const int LengthMin = 24;
    private const int SavingMin = 16;

    public bool Has(int path) => TextOf(path) is not null;

    public bool IsNullOrAbsent(int path) => TextOf(path) is null or ValueText.Null;

    /// <summary>Returns a value, or the summary of one with parts; null if the path doesn't exist.</summary>
    public string? TextOf(int path) => History.TextAt(Node, path, StepIndex);

    public List<int> PartsOf(int path) => [.. History.PartsOf(path).Where(Has)];

    /// <summary>Returns the index of the last step in which a path, or anything inside it, has changed; -1 if it has never existed.</summary>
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
            return Shorten(text is ['{' or '[', ..] ? ShortText.InReportNotation(text) : text, Math.Max(length, LengthMin));

        if (History.IsItem(parts[^1]))
        {
            // A number for each server is usually what the code has decided by.
            if (parts.TrueForAll(item => TextOf(item) is [.., >= '0' and <= '9']))
                length = Math.Max(length, NumbersLength);
            var items = parts.Take(length).Select(item => DescribeItem(item, length));
            string whole = $"{{{string.Join(", ", items)}}}";
            return whole.Length <= length && !parts.Exists(part => History.Paths[part].IsCut) ? whole : text;
        }

        if (length < LengthMin)
            return $"{text}(...)";
        int share = parts.Count == 1 ? length : length / 3 * 2;
        var members = parts.Select(part => $"{History.Paths[part].Name}={Describe(part, share)}");
        return $"{FieldText.KindIn(text)}({string.Join(", ", members)})";
    }

    /// <summary>Writes a value that differs from that of another state. If both would look alike, it shows where they differ.</summary>
    public string DescribeBeside(int path, NodeState other) =>
        Describe(path) == other.Describe(path) && TextOf(path) is { } own && other.TextOf(path) is { } theirs && own != theirs
            ? TraceText.Contrast(own, theirs)
            : Describe(path);

    /// <summary>Whether a path is a member of a set, which has no value besides its name.</summary>
    public bool IsMember(int path) => TextOf(path) == FieldText.Member;

    /// <summary>Writes an item of a collection with its key or index.</summary>
    public string DescribeItem(int item, int length = UsualLength)
    {
        string name = History.Paths[item].Name;
        return IsMember(item) ? name[1..^1] : $"{name}={Describe(item, length)}";
    }

    // The end of a text stays, because that is where appends go.
    private static string Shorten(string text, int length) => text switch
    {
        _ when text.Length <= length + SavingMin => text,
        ['{', .., '}'] or ['[', .., ']'] => ContentText.Short(text, length / 3, length / 2),
        _ => $"{text[..(length / 3)]}...{text[^(length / 2)..]}",
    };
}
