using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>The texts that the folders of a class have around their authors, such as <c>cs1-raft-</c> in <c>cs1-raft-alice</c>.</summary>
/// <remarks>
/// They are decided from all names, because one name proves little: <c>raft-li-wei</c> ends in the login <c>wei</c>, too. A pattern counts
/// if it names the lab, or if it leads to several students and no shorter one leads to any.
/// </remarks>
internal sealed partial class NamePatterns
{
    private static readonly Pattern Whole = new("", "");

    private readonly Dictionary<string, Reading[]> _readings;
    private readonly HashSet<Pattern> _accepted = [];
    private readonly string _lab;

    /// <summary>Finds the patterns of a class.</summary>
    public NamePatterns(IReadOnlyList<string> names, Roster roster, string lab)
    {
        _lab = Names.Slug(lab);
        _readings = names.Distinct().ToDictionary(name => name, name => ReadingsOf(name, roster).ToArray());
        var counts = _readings.Values.SelectMany(readings => readings)
            .GroupBy(reading => reading.Pattern)
            .ToDictionary(same => same.Key, same => same.DistinctBy(reading => reading.Author).Count());
        foreach (var (pattern, count) in counts)
        {
            // 'raft-li-' would lead to the logins 'wei' and 'na' in a class with Li Wei and Li Na.
            int[] rivals = [.. pattern.Shorter().Where(other => other != Whole).Where(counts.ContainsKey).Select(one => counts[one])];
            bool isAccepted = NamesLab(pattern)
                ? rivals.All(rival => rival <= count)
                : rivals.Length == 0 && count > Math.Max(1, counts.GetValueOrDefault(Whole));
            if (isAccepted) _accepted.Add(pattern);
        }
    }

    /// <summary>Returns the longest part of a name that a pattern shows to be its author; the whole name if there is none, or if it doesn't
    /// contain all other such parts.</summary>
    public string AuthorIn(string name)
    {
        string[] authors = [.. _readings[name].Where(reading => _accepted.Contains(reading.Pattern)).Select(reading => reading.Author)];
        return authors.FirstOrDefault(longest => authors.All(other => longest.Contains(other, StringComparison.Ordinal)), name);
    }

    private static IEnumerable<Reading> ReadingsOf(string name, Roster roster) => roster.Knows(name)
        ? [new Reading(Whole, name)]
        : Names.PartsOf(name)
            .Where(part => Names.IsShortNumber(name[part]) ? roster.Group(name[part]).Count > 0 : roster.Knows(name[part]))
            .Select(part => new Reading(new Pattern(Names.Slug(name[..part.Start]), Names.Slug(name[part.End..])), name[part]));

    private bool NamesLab(Pattern pattern) =>
        (pattern.Prefix.Length == 0 || EndsInLab(pattern.Prefix))
        && (pattern.Suffix.Length == 0 || pattern.Suffix == _lab || NumberedLab().Match(pattern.Suffix) is { Success: true, Index: 0 });

    private bool EndsInLab(string prefix) =>
        NumberedLab().IsMatch(prefix) || (_lab.Length > 0 && $"-{prefix}".EndsWith($"-{_lab}", StringComparison.Ordinal));

    [GeneratedRegex("(^|-)(lab|assignment|project|hw|实验|作业)-?[0-9]{0,2}$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberedLab();

    private sealed record Reading(Pattern Pattern, string Author);

    private sealed record Pattern(string Prefix, string Suffix)
    {
        // The patterns that count more of the name as the author.
        public IEnumerable<Pattern> Shorter()
        {
            string[] before = Prefix.Split('-'), after = Suffix.Split('-');
            return Enumerable.Range(0, before.Length + 1)
                .SelectMany(
                    _ => Enumerable.Range(0, after.Length + 1),
                    (i, j) => new Pattern(string.Join('-', before[..i]), string.Join('-', after[j..])))
                .Where(other => other != this);
        }
    }
}
