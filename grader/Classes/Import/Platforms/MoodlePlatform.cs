using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Reads the download that Moodle's <i>Download all submissions</i> makes of a class, and works out each upload's author from its
/// file or folder name.</summary>
/// <remarks>
/// <para>The download has either a folder for each student, such as <c>Ana Rivera_501_assignsubmission_file</c>, or all files side by side,
/// such as <c>Ana Rivera_501_assignsubmission_file_lab.zip</c>. Here 501 is Ana's participant number, Moodle's id for her in this
/// assignment.</para>
/// <para>For a group, Moodle 3 repeats the files for each member and puts the group's name first, as in <c>Team 1-Cy Fox_504</c>. Later
/// versions include the files once, under the group's name and number.</para>
/// </remarks>
internal sealed partial record MoodlePlatform()
    : Platform(Name: "moodle", Title: "a download from Moodle", Example: "Ana Rivera_501_assignsubmission_file")
{
    /// <summary>Whether a file or folder name has the form that Moodle uses in its downloads.</summary>
    public static bool IsEntry(string name) => EntryName().IsMatch(name);

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        new MoodleNames(settings).WithEarlierNames([.. Parse(entries, settings)]);

    /// <inheritdoc/>
    protected override int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => IsEntry(entry.Name));

    private static IEnumerable<Upload> Parse(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        var names = entries.Select(entry => (Entry: entry, EntryName().Match(entry.Name).Groups))
            .Where(name => name.Groups[0].Success).ToList();
        string[] authors = [.. names.DistinctBy(name => name.Groups["key"].Value).Select(name => name.Groups["who"].Value)];
        // If there are more than two authors and all have the same name, that name identifies nobody.
        bool haveOneNameForAll = authors.Length > 2 && authors.Distinct().Count() == 1;
        // A hyphen may just be part of a student's name. Assume Moodle 3's group prefixes only if every name has a hyphen, and at least two
        // names begin with the same prefix.
        bool haveGroupPrefixes = authors.All(author => author.Contains('-'))
            && authors.CountBy(author => author.Split('-')[0]).Any(group => group.Value > 1);
        foreach (var (entry, parts) in names)
        {
            string who = parts["who"].Value, file = parts["file"].Value;
            bool isLooseFile = file.Length > 0 && !entry.IsFolder;
            // With anonymous grading, Moodle writes 'Participant', or a translation of it, instead of the name. An empty name leaves only
            // the number to identify the student.
            string name = haveOneNameForAll || MoodleParticipant.IsWord(who.Split('-')[^1])
                ? ""
                : haveGroupPrefixes ? WithoutGroupPrefix(who, settings.Roster) : who;
            // "who" is a group if the roster has a group of that name, and no such student. A group's number may coincide with some
            // student's participant number, so it must not be used as an id.
            bool isGroup = settings.Roster.MembersOfGroup(who).Count > 0
                && settings.Roster.Index.Find(new Person(who, Ids: [])).Candidates.Count == 0;
            var author = new Person(name, isGroup ? [] : [new(IdKind.Moodle, parts["id"].Value)]);
            yield return new Upload(entry, Submission: file.Length > 0 ? parts["folder"].Value : entry.NameWithoutArchiveEnding, [author])
            {
                // Uploads with the same key form one submission.
                Key = parts["key"].Value,
                FileName = isLooseFile ? file : null,
                NonWorkDescription = parts["plugin"].Value is "onlinetext" or "comments" ? "a text that was typed in Moodle" : null,
            };
        }
    }

    // Turns 'A-Team-Ana Alpha' into 'Ana Alpha'. Both the group's and the student's name may contain hyphens, so this tries each hyphen
    // from the left until the roster knows the rest. If it never does, the text is returned unchanged.
    private static string WithoutGroupPrefix(string who, Roster roster) =>
        Enumerable.Range(1, who.Length - 1).Where(at => who[at - 1] == '-').Select(at => who[at..]).FirstOrDefault(roster.Knows) ?? who;

    // The groups for 'Ana Rivera_501_assignsubmission_file_lab.zip' are:
    // - who: 'Ana Rivera'
    // - id: '501'. It is optional, because Moodle's default group has no number.
    // - key: 'Ana Rivera_501'
    // - plugin, the kind of submission: 'file'
    // - folder: everything up to the end of the plugin
    // - file: 'lab.zip'. Instead, the name may end after the plugin, or in an extension such as '.zip'.
    [GeneratedRegex(
        @"^(?<folder>(?<key>(?<who>.*?)(_(?<id>[0-9]+))?)_+assignsubmission_(?<plugin>[a-z0-9]+))(_(?<file>.*)|\.[a-z0-9.]+)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EntryName();
}
