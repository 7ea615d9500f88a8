using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Reads the authors and submission times from the names in a download from the learning platform Brightspace.</summary>
/// <remarks>The download has a folder for each attempt, or the files of all attempts in one folder. A name such as <c>1101-5501 - Ana
/// Rivera - Oct 15, 2026 1024 PM - lab.zip</c> consists of the author's id, the assignment's id, the author, the time, and, for a student's
/// file, its original name. The format of the time depends on the language, so it may be unreadable.</remarks>
internal sealed partial record BrightspacePlatform()
    : Platform(Name: "brightspace", Title: "a download from Brightspace", Example: "1101-5501 - Ana Rivera - Oct 15, 2026 1024 PM")
{
    private const string Separator = " - ";

    /// <inheritdoc/>
    public override string IndexName => "index.html";

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        foreach (var entry in entries)
        {
            if (EntryName().Match(entry.Name) is not { Success: true, Groups: var parts }) continue;
            string[] who = parts["who"].Value.Split(Separator);
            bool hasFile = parts["file"].Success;
            // If a file's name ends with the time, the pattern has captured the file's extension as part of the time.
            string time = hasFile || entry.IsFolder ? parts["time"].Value : Path.GetFileNameWithoutExtension(parts["time"].Value);
            // A file's name can't contain a colon, so '10:24' arrives as '1024'. Put the colon back before parsing.
            var at = Moment.TryParse(TimeAtEnd().Replace(time, "${hour}:${minute}")) ?? Moment.TryParse(time);
            // For a group, "who" is the group's name and then the member who submitted, as in 'Team 1 - Ana Rivera'. Keep both if the
            // roster knows the group, and otherwise only the member.
            string name = who[..^1].Any(settings.Roster.Knows) ? parts["who"].Value : who[^1];
            string id = parts["id"].Value;
            yield return new Upload(entry, Submission: $"{who[0]}_{id}", Authors: [new Person(name, [new(IdKind.Brightspace, id)])])
            {
                // Uploads with the same key are attempts of one submission. An attempt with an unreadable time can't be put in order, so
                // its time goes into the key. That makes it a separate submission, and the instructor chooses which counts.
                Key = $"{id}-{parts["assignment"].Value}{(at is null ? time : "")}",
                FileName = hasFile ? parts["file"].Value : null,
                At = at,
                UnreadTime = at is null ? time : null,
            };
        }
    }

    /// <inheritdoc/>
    protected override int CountRecognized(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => EntryName().IsMatch(entry.Name));

    // Finds the hour and the minute that follow the year at the end of a time, such as '1024' in 'Oct 15, 2026 1024 PM'. They may also be
    // written as '10_24' or '10 24'.
    [GeneratedRegex(
        "(?<=20[0-9]{2}.* )(?<hour>[0-9]{1,2})[_ ]?(?<minute>[0-9]{2})(?=( [AP]M)?$)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeAtEnd();

    // Matches 'ID-ASSIGNMENT - WHO - TIME', optionally followed by ' - FILE'. WHO and FILE may themselves contain ' - ', so TIME is
    // recognized by its content. The group "time" must contain:
    // - at least eight digits (the lookahead), four for the year and four for the day and the time of day;
    // - a year 20xx that is not part of a longer number.
    // Each '(?! - )' keeps the group from reaching past a separator.
    [GeneratedRegex(
        "^(?<id>[0-9]+)-(?<assignment>[0-9]+) ?- (?<who>.+?) - "
        + "(?<time>(?=(((?! - )[^0-9])*[0-9]){8})((?! - ).)*(?<![0-9])20[0-9]{2}(?![0-9])((?! - ).)*)( - (?<file>.+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EntryName();
}
