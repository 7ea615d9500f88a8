using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the multiple-choice options for a quiz question about the contents of a reply or of saved state.</summary>
/// <remarks>
/// <para>It works on the text of a record, such as <c>Vote(Term=2, Granted=true)</c>. Wrong values for a field are borrowed from other
/// records of the same type, or made by slightly altering the right value.</para>
/// <para>If every wrong option were a small variation of the right one, a student could just pick the most typical option. So two fields
/// get one right and one wrong value each, and all four combinations are offered: <c>Term=2, Granted=true</c>, and the same with
/// <c>Term=1</c>, with <c>Granted=false</c>, and with both.</para>
/// </remarks>
internal static partial class FieldOptions
{
    private const int ValueLengthMax = 170;

    // Combine gives each field OptionsMax / count values, and offers their product. That equals OptionsMax only because 2 * 2 = 4, so
    // change Combine along with these limits.
    private const int OptionsMax = 4;
    private const int FieldsMax = 2;

    // A field's rank is a random number below the spread, plus its penalties. The lowest ranks are asked about. A default value only makes
    // a field less likely. ConstantPenalty exceeds the other two numbers together, so a field that varies always beats a constant one.
    private const int RankSpread = 100;
    private const int DefaultValuePenalty = 70;
    private const int ConstantPenalty = 200;

    /// <summary>Replaces a record's numbers and strings by placeholders, so that similar records compare equal. Zero and the empty string
    /// become <c>0</c>, and all others <c>#</c>.</summary>
    public static string ShapeOf(string record) => Literal().Replace(record, value => value.Value is "0" or "\"\"" ? "0" : "#");

    /// <summary>Makes the options; returns null if no field both varies at this node and can be deduced from the question.</summary>
    /// <param name="right">The record that is the right answer.</param>
    /// <param name="near">Records of this type from the node and run that the question is about, the most tempting first.</param>
    /// <param name="far">Records of this type from all nodes and runs.</param>
    /// <param name="shown">The text of the question's table. No option may have a string or a long number that is not in it.</param>
    /// <returns>The shuffled options, and the index of the right one.</returns>
    public static (string[] Options, int Right)? Make(
        string right, IEnumerable<string> near, IEnumerable<string> far, string shown, Random random)
    {
        var candidates = FindWrongValues(right, ValuesOf(near), ValuesOf(far), shown, random);
        // Pick the fields by rank, and then put them back into the record's order.
        var fields = candidates.OrderBy(field => random.Next(RankSpread) + Penalty(field)).Take(FieldsMax)
            .OrderBy(field => right.IndexOf($"{field.Name}=", StringComparison.Ordinal))
            .ToList();
        if (!fields.Exists(field => field.VariesAtNode)) return null;
        string[] options = [.. Combine(fields)];
        string answer = options[0];
        random.Shuffle(options);
        return (options, Array.IndexOf(options, answer));
    }

    // Lists the fields worth asking about, with their wrong values. A field qualifies only if its value can be deduced from the question,
    // and if some other record has a different value for it. "near" and "far" map a field's name to its values in those records.
    private static IEnumerable<Field> FindWrongValues(
        string record, ILookup<string, string> near, ILookup<string, string> far, string shown, Random random)
    {
        foreach (var field in RecordText.Fields(record))
        {
            var (name, right) = (field.Name, field.Value);
            var isWrong = DiffersFrom(right);
            if (!CanBeKnown(right, shown) || !near[name].Concat(far[name]).Any(isWrong)) continue;
            // The order sets the preference: believable values first, and among them the node's own, then altered ones, then the rest.
            var wrong = near[name].Concat(Altered(right, random)).Concat(far[name])
                .Where(value => isWrong(value) && CanBeKnown(value, shown)).Distinct()
                .OrderBy(value => !IsBelievable(value, right, shown)).ToList();
            if (wrong.Count > 0) yield return new Field(name, right, wrong, VariesAtNode: near[name].Any(isWrong));
        }
    }

    // A field that never changes at the node, or has its default value, rarely makes an interesting question.
    private static int Penalty(Field field) =>
        (field.VariesAtNode ? 0 : ConstantPenalty) + (field.Right is "0" or "\"\"" or "null" or "[]" ? DefaultValuePenalty : 0);

    // Returns the Cartesian product of the fields' values, with the right combination first. A lone field gets up to three wrong values.
    private static IEnumerable<string> Combine(List<Field> fields) => fields
        .Select(field => field.Wrong.Prepend(field.Right).Take(OptionsMax / fields.Count).Select(value => $"{field.Name}={value}"))
        .Aggregate((firsts, seconds) => firsts.SelectMany(_ => seconds, (first, second) => $"{first}, {second}"));

    private static ILookup<string, string> ValuesOf(IEnumerable<string> records) =>
        records.Distinct().SelectMany(RecordText.Fields).ToLookup(field => field.Name, field => field.Value);

    // A collection with the same items in another order may mean the same, so it must not be offered as wrong. As a crude test, this
    // compares the sorted characters, so 12 also counts as equal to 21.
    private static Func<string, bool> DiffersFrom(string right) => value => !value.Order().SequenceEqual(right.Order());

    // An option is obviously wrong if one of its literals occurs neither in the table nor in the right value.
    private static bool IsBelievable(string value, string right, string shown) => Literal().Matches(value).Select(part => part.Value)
        .All(Literal().Matches($"{right} {shown}").Select(part => part.Value).ToHashSet().Contains);

    // Lists variants of a value, each with one Boolean flipped or one small integer off by one. 0 and -1 are only ever increased.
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

    // A student can work out a short number or an empty string, but any other literal must appear in the question. A value with "..." was
    // truncated for display, and so can't be used.
    private static bool CanBeKnown(string value, string shown) => value.Length <= ValueLengthMax
        && !value.Contains("...", StringComparison.Ordinal)
        && Literal().Matches(value).All(part => CanBeWorkedOut(part.Value) || shown.Contains(part.Value, StringComparison.Ordinal));

    // A literal string includes its quotes, so a length of 2 means the empty string.
    private static bool CanBeWorkedOut(string literal) => literal[0] == '"' ? literal.Length == 2 : literal.Length <= 3;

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

    // Wrong is sorted with the most tempting value first. VariesAtNode says whether the node itself has used another value in this run.
    private sealed record Field(string Name, string Right, List<string> Wrong, bool VariesAtNode);
}
