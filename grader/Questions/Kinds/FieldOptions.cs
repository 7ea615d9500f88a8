using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the options of a question about a message or a saved state.</summary>
/// <remarks>Two fields get a right and a wrong value each, and all four pairs are offered: <c>Term=2, Granted=true</c>, and the
/// same with <c>Term=1</c>, with <c>Granted=false</c>, and with both. So no option is more typical than the others.</remarks>
internal static partial class FieldOptions
{
    private const int ValueMax = 170;
    private const int OptionsMax = 4;
    private const int FieldsMax = 2;

    // A field's rank is a random number below the spread, plus its penalties. The lowest ranks are asked about.
    private const int RankSpread = 100;
    private const int DefaultValuePenalty = 70;
    private const int ConstantPenalty = 200;

    /// <summary>Returns a record without its numbers and strings, so that similar ones are equal.</summary>
    public static string ShapeOf(string record) => Literal().Replace(record, value => value.Value is "0" or "\"\"" ? "0" : "#");

    /// <summary>Makes the options; returns null if no field is worth a question.</summary>
    /// <param name="right">The record.</param>
    /// <param name="near">The node's other records of this type in the run, the most tempting first.</param>
    /// <param name="far">Records of this type from other nodes and runs.</param>
    /// <param name="shown">All that the question shows. A string or a long number that it lacks can't be known.</param>
    /// <returns>The options, and the index of the right one.</returns>
    public static (string[] Options, int Right)? Make(
        string right, IEnumerable<string> near, IEnumerable<string> far, string shown, Random random)
    {
        var drafts = FindWrongValues(right, ValuesOf(near), ValuesOf(far), shown, random);
        var fields = drafts.OrderBy(field => random.Next(RankSpread) + Penalty(field)).Take(FieldsMax)
            .OrderBy(field => right.IndexOf($"{field.Name}=", StringComparison.Ordinal))
            .ToList();
        if (!fields.Exists(field => field.VariesAtNode)) return null;
        string[] options = [.. Combine(fields)];
        string answer = options[0];
        random.Shuffle(options);
        return (options, Array.IndexOf(options, answer));
    }

    // Only a field that has another value somewhere is worth a question.
    private static IEnumerable<Field> FindWrongValues(
        string record, ILookup<string, string> near, ILookup<string, string> far, string shown, Random random)
    {
        foreach (var field in RecordText.Fields(record))
        {
            var (name, right) = (field.Name, field.Value);
            var isWrong = DiffersFrom(right);
            if (!CanBeKnown(right, shown) || !near[name].Concat(far[name]).Any(isWrong)) continue;
            var wrong = near[name].Concat(Altered(right, random)).Concat(far[name])
                .Where(value => isWrong(value) && CanBeKnown(value, shown)).Distinct()
                .OrderBy(value => !IsBelievable(value, right, shown)).ToList();
            if (wrong.Count > 0) yield return new Field(name, right, wrong, VariesAtNode: near[name].Any(isWrong));
        }
    }

    // A field that never changes at the node, or has its default value, is rarely the point.
    private static int Penalty(Field field) =>
        (field.VariesAtNode ? 0 : ConstantPenalty) + (field.Right is "0" or "\"\"" or "null" or "[]" ? DefaultValuePenalty : 0);

    // The first combination is the right one. A single field gets up to three wrong values.
    private static IEnumerable<string> Combine(List<Field> fields) => fields
        .Select(field => field.Wrong.Prepend(field.Right).Take(OptionsMax / fields.Count).Select(value => $"{field.Name}={value}"))
        .Aggregate((firsts, seconds) => firsts.SelectMany(_ => seconds, (first, second) => $"{first}, {second}"));

    private static ILookup<string, string> ValuesOf(IEnumerable<string> records) =>
        records.Distinct().SelectMany(RecordText.Fields).ToLookup(field => field.Name, field => field.Value);

    // The same items in another order may mean the same. This compares the sorted characters, so 12 also counts as equal to 21.
    private static Func<string, bool> DiffersFrom(string right) => value => !value.Order().SequenceEqual(right.Order());

    // A number that occurs nowhere would give a wrong option away.
    private static bool IsBelievable(string value, string right, string shown) => Literal().Matches(value).Select(part => part.Value)
        .All(Literal().Matches($"{right} {shown}").Select(part => part.Value).ToHashSet().Contains);

    // The same value with one number or Boolean changed.
    private static IEnumerable<string> Altered(string value, Random random)
    {
        var parts = AlterableOrString().Matches(value).Where(part => part.Value[0] != '"').ToArray();
        random.Shuffle(parts);
        return parts.Select(part => value[..part.Index] + part.Value switch
        {
            "true" => "false",
            "false" => "true",
            var digits => (int.Parse(digits, CultureInfo.InvariantCulture) + (digits is "0" or "-1" || random.Next(2) == 0 ? 1 : -1))
                .ToString(CultureInfo.InvariantCulture),
        } + value[(part.Index + part.Length)..]);
    }

    // A reader can work out a short number or an empty string. Any other literal must be in the question, and none may be cut off.
    private static bool CanBeKnown(string value, string shown) => value.Length <= ValueMax
        && !value.Contains("...", StringComparison.Ordinal)
        && Literal().Matches(value).All(part => IsSimple(part.Value) || shown.Contains(part.Value, StringComparison.Ordinal));

    private static bool IsSimple(string literal) => literal[0] == '"' ? literal.Length == 2 : literal.Length <= 3;

    // A quoted string, or a word that begins with a digit, such as 12 or 1.5.
    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|\b[0-9][\w.:-]*
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Literal();

    // A Boolean, or an integer of up to three digits. It also matches quoted strings, so that nothing inside them is taken for one.
    [GeneratedRegex("""
        "(?:[^"\\]|\\.)*"|(?<![\w.:-])(?:-?[0-9]{1,3}|true|false)(?![\w.:-])
        """, RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex AlterableOrString();

    // The wrong values are sorted, the most tempting first.
    private sealed record Field(string Name, string Right, List<string> Wrong, bool VariesAtNode);
}
