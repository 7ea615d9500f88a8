using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Extracts the author from a folder name such as <c>cs1-raft-alice</c>, by learning which prefixes and suffixes the folders of
/// the class put around their authors.</summary>
/// <remarks>
/// <para>A single name proves little: <c>raft-li-wei</c> may be Li Wei's folder, but it also ends in another student's login, <c>wei</c>.
/// So every name is split in all possible ways into a prefix, an author that the roster knows, and a suffix. The prefix and suffix together
/// are a <i>pattern</i>, and each pattern is judged by how many different authors it finds in the whole class.</para>
/// <para>A pattern is <i>shorter</i> than another if it leaves more of the name to the author, as 'raft-' does beside 'raft-li-'. The empty
/// pattern, of a folder that is named after just its author, never counts as shorter. A pattern is accepted in two cases:</para>
/// <list type="bullet">
/// <item>It mentions the lab, as <c>raft-</c> and <c>-lab2</c> do, and no shorter pattern finds more authors.</item>
/// <item>It finds at least two authors, and more than the empty pattern does, and no shorter pattern finds any.</item>
/// </list>
/// </remarks>
internal sealed partial class NamePatterns
{
    private static readonly Pattern EmptyPattern = new(Prefix: "", Suffix: "");

    private readonly Dictionary<string, Split[]> _splitsByName;
    private readonly HashSet<Pattern> _accepted = [];
    private readonly string _lab;

    /// <summary>Learns the patterns from the folder names of a whole class.</summary>
    /// <param name="lab">The lab's name, such as 'raft'.</param>
    public NamePatterns(IReadOnlyList<string> names, Roster roster, string lab)
    {
        _lab = NameText.Slug(lab);
        _splitsByName = names.Distinct().ToDictionary(name => name, name => SplitsOf(name, roster).ToArray());
        var authorCounts = _splitsByName.Values.SelectMany(splits => splits)
            .GroupBy(split => split.Pattern)
            .ToDictionary(same => same.Key, same => same.DistinctBy(split => split.Author).Count());
        foreach (var (pattern, count) in authorCounts)
        {
            // A pattern that is too long cuts into the authors' names. In a class with Li Wei and Li Na, 'raft-li-' could find the logins
            // 'wei' and 'na' of two other students. The shorter 'raft-' finds authors, too, which exposes the mistake.
            int[] shorterCounts =
                [.. pattern.Shorter().Where(other => other != EmptyPattern).Where(authorCounts.ContainsKey)
                    .Select(other => authorCounts[other])];
            bool isAccepted = MentionsLab(pattern)
                ? shorterCounts.All(shorter => shorter <= count)
                : shorterCounts.Length == 0 && count > Math.Max(1, authorCounts.GetValueOrDefault(EmptyPattern));
            if (isAccepted) _accepted.Add(pattern);
        }
    }

    /// <summary>Returns the part of a folder name that names its author, or the whole name if that is unclear.</summary>
    /// <remarks>If accepted patterns find several authors in the name, the longest wins, provided that it contains all the
    /// others.</remarks>
    /// <param name="name">One of the names that were passed to the constructor.</param>
    public string AuthorIn(string name)
    {
        string[] authors = [.. _splitsByName[name].Where(split => _accepted.Contains(split.Pattern)).Select(split => split.Author)];
        return authors.FirstOrDefault(longest => authors.All(other => longest.Contains(other, StringComparison.Ordinal)), name);
    }

    // Lists every run of words in the name that the roster knows as a student or a group. A short number can't identify a student (it may
    // be the lab's number), so it only counts as the name of a group.
    private static IEnumerable<Split> SplitsOf(string name, Roster roster) => roster.Knows(name)
        ? [new Split(EmptyPattern, name)]
        : NameText.WordRanges(name)
            .Where(part => NameText.IsShortNumber(name[part]) ? roster.MembersOfGroup(name[part]).Count > 0 : roster.Knows(name[part]))
            .Select(part => new Split(new Pattern(NameText.Slug(name[..part.Start]), NameText.Slug(name[part.End..])), name[part]));

    // Whether the prefix is empty or ends in the lab's name, and the suffix is empty or nothing but the lab's name. A generic name such as
    // 'lab2' will do for the lab's name.
    private bool MentionsLab(Pattern pattern) =>
        (pattern.Prefix.Length == 0 || EndsInLab(pattern.Prefix))
        && (pattern.Suffix.Length == 0 || pattern.Suffix == _lab || NumberedLab().Match(pattern.Suffix) is { Success: true, Index: 0 });

    private bool EndsInLab(string prefix) =>
        NumberedLab().IsMatch(prefix) || (_lab.Length > 0 && $"-{prefix}".EndsWith($"-{_lab}", StringComparison.Ordinal));

    // Matches a generic name for a lab at the end of a slug, as in 'cs1-lab2' or 'hw-3'. The Chinese words mean 'lab' and 'homework'.
    [GeneratedRegex("(^|-)(lab|assignment|project|hw|实验|作业)-?[0-9]{0,2}$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberedLab();

    // One way to split a folder name into an author and the text around it.
    private sealed record Split(Pattern Pattern, string Author);

    // Both parts are slugs (lowercase words joined by hyphens), such as 'cs1-raft'.
    private sealed record Pattern(string Prefix, string Suffix)
    {
        // Lists the patterns that leave more of the name to the author, by dropping words from the prefix's end or the suffix's start.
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
