using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the options of a question about a message or a saved state.</summary>
/// <remarks>Two fields get a right and a wrong value each, and all four pairs are offered. So no option is more typical than the
/// others.</remarks>
internal static partial class FieldOptions
{
    private const int ValueMax = 170;
    private const int OptionsMax = 4;

    /// <summary>Returns a record without its numbers and strings, so that similar ones are equal.</summary>
    public static string ShapeOf(string record) => Particular().Replace(record, value => value.Value is "0" or "\"\"" ? "0" : "#");

    /// <summary>Makes the options; returns null if no field is worth a question.</summary>
    /// <param name="right">The record.</param>
    /// <param name="near">The node's other records of this type in the run, the most tempting first.</param>
    /// <param name="far">Records of this type from other nodes and runs.</param>
    /// <param name="shown">All that the question shows. A string or a long number that it lacks can't be known.</param>
    /// <param name="random">Chooses the fields and the order.</param>
    /// <returns>The options, and the index of the right one.</returns>
    public static (string[] Options, int Right)? Make(
        string right, IEnumerable<string> near, IEnumerable<string> far, string shown, Random random)
    {
        var (here, elsewhere) = (ValuesOf(near), ValuesOf(far));
        var fields = RecordText.Fields(right)
            .Where(field => CanBeKnown(field.Value, shown) && here[field.Name].Concat(elsewhere[field.Name]).Any(IsOther(field.Value)))
            .Select(field => (field.Name, field.Value, Wrong: here[field.Name].Concat(Altered(field.Value, random))
                .Concat(elsewhere[field.Name]).Where(IsOther(field.Value)).Where(value => CanBeKnown(value, shown)).Distinct()
                .OrderBy(value => !IsBelievable(value, field.Value, shown)).ToList()))
            .Where(field => field.Wrong.Count > 0)
            // A field that never changes at the node, or has its default value, is rarely the point.
            .OrderBy(field => random.Next(100) + (here[field.Name].Any(IsOther(field.Value)) ? 0 : 200)
                + (field.Value is "0" or "\"\"" or "null" or "[]" ? 70 : 0))
            .Take(2).OrderBy(field => right.IndexOf($"{field.Name}=", StringComparison.Ordinal))
            .ToList();
        if (!fields.Exists(field => here[field.Name].Any(IsOther(field.Value)))) return null;
        var choices = fields.ConvertAll(field =>
            field.Wrong.Prepend(field.Value).Take(OptionsMax / fields.Count).Select(value => $"{field.Name}={value}"));
        string[] options = [.. choices.Aggregate((first, second) => first.SelectMany(_ => second, (one, other) => $"{one}, {other}"))];
        string answer = options[0];
        random.Shuffle(options);
        return (options, Array.IndexOf(options, answer));
    }

    private static ILookup<string, string> ValuesOf(IEnumerable<string> records) =>
        records.Distinct().SelectMany(RecordText.Fields).ToLookup(field => field.Name, field => field.Value);

    // The same items in another order may mean the same.
    private static Func<string, bool> IsOther(string right) => value => !value.Order().SequenceEqual(right.Order());

    // A number that occurs nowhere would give a wrong option away.
    private static bool IsBelievable(string value, string right, string shown) => Particular().Matches(value).Select(part => part.Value)
        .All(Particular().Matches($"{right} {shown}").Select(part => part.Value).ToHashSet().Contains);

    // The same value with one number or Boolean changed.
    private static IEnumerable<string> Altered(string value, Random random)
    {
        var leaves = Leaf().Matches(value).Where(leaf => leaf.Value[0] != '"').ToArray();
        random.Shuffle(leaves);
        return leaves.Select(leaf => value[..leaf.Index] + leaf.Value switch
        {
            "true" => "false",
            "false" => "true",
            var digits => (int.Parse(digits, CultureInfo.InvariantCulture) + (digits is "0" or "-1" || random.Next(2) == 0 ? 1 : -1))
                .ToString(CultureInfo.InvariantCulture),
        } + value[(leaf.Index + leaf.Length)..]);
    }

    private static bool CanBeKnown(string value, string shown) => value.Length <= ValueMax
        && !value.Contains("...", StringComparison.Ordinal)
        && Particular().Matches(value).All(part => (part.Length <= 3 && (part.Value[0] != '"' || part.Length == 2))
            || shown.Contains(part.Value, StringComparison.Ordinal));

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|\b[0-9][\w.:-]*
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Particular();

    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|(?<![\w.:-])(?:-?[0-9]{1,3}|true|false)(?![\w.:-])
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Leaf();
}
