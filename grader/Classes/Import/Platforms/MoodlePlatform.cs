using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Moodle's <i>Download all submissions</i>: a folder for each student, or all files in one folder.</summary>
/// <remarks>
/// A name begins with the student's name and participant number. For a group, Moodle 3 repeats the files for each member and puts the
/// group's name first, as in <c>Team 1-Cy Fox_504</c>. Later versions have the files once, with the group's name and number.
/// </remarks>
internal sealed partial record MoodlePlatform() : Platform("moodle", "a download from Moodle", "Ana Rivera_501_assignsubmission_file")
{
    /// <summary>Whether a name is that of an entry in Moodle's download.</summary>
    public static bool IsEntry(string name) => Form().IsMatch(name);

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var names = entries.Select(entry => (Entry: entry, Form().Match(entry.Name).Groups)).Where(name => name.Groups[0].Success).ToList();
        string[] authors = [.. names.DistinctBy(name => name.Groups["key"].Value).Select(name => name.Groups["who"].Value)];
        bool haveOneNameForAll = authors.Length > 2 && authors.Distinct().Count() == 1;
        bool haveGroupPrefixes = authors.All(author => author.Contains('-'))
            && authors.CountBy(author => author.Split('-')[0]).Any(group => group.Value > 1);
        foreach (var (entry, parts) in names)
        {
            string who = parts["who"].Value, file = parts["file"].Value;
            bool isLoose = file.Length > 0 && !entry.IsFolder;
            string name = haveOneNameForAll || MoodleParticipant.IsWord(who.Split('-')[^1])
                ? ""
                : haveGroupPrefixes ? MemberIn(who, settings.Roster) : who;
            // A group's number may be some participant's, too.
            bool isGroup = settings.Roster.Group(who).Count > 0 && settings.Roster.Index.Find(new Person(who, [])).Rows.Count == 0;
            var author = new Person(name, isGroup ? [] : [new(IdKind.Moodle, parts["id"].Value)]);
            yield return new Upload(entry, file.Length > 0 ? parts["folder"].Value : entry.Stem, [author])
            {
                Key = parts["key"].Value,
                FileName = isLoose ? file : null,
                Aside = parts["plugin"].Value is "onlinetext" or "comments" ? "a text that was typed in Moodle" : null,
            };
        }
    }

    /// <inheritdoc/>
    protected override int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => IsEntry(entry.Name));

    // The names of both the group and the student may have hyphens.
    private static string MemberIn(string who, Roster roster) =>
        Enumerable.Range(1, who.Length - 1).Where(at => who[at - 1] == '-').Select(at => who[at..]).FirstOrDefault(roster.Knows) ?? who;

    // The default group has no number.
    [GeneratedRegex(
        @"^(?<folder>(?<key>(?<who>.*?)(_(?<id>[0-9]+))?)_+assignsubmission_(?<plugin>[a-z0-9]+))(_(?<file>.*)|\.[a-z0-9.]+)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
