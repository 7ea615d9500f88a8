using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Brightspace's download of an assignment: a folder for each attempt, or the files of all attempts in one folder.</summary>
/// <remarks>A name has the author's and the assignment's number, the author, the time, and perhaps a file's name.</remarks>
internal sealed partial record BrightspacePlatform()
    : Platform("brightspace", "a download from Brightspace", "1101-5501 - Ana Rivera - Oct 15, 2026 1024 PM")
{
    private const string Separator = " - ";

    /// <inheritdoc/>
    public override string IndexName => "index.html";

    /// <inheritdoc/>
    public override IEnumerable<Upload> Read(IReadOnlyList<ClassEntry> entries, ImportSettings settings)
    {
        foreach (var entry in entries)
        {
            if (Form().Match(entry.Name) is not { Success: true, Groups: var parts }) continue;
            string[] who = parts["who"].Value.Split(Separator);
            bool hasFile = parts["file"].Success;
            string time = hasFile || entry.IsFolder ? parts["time"].Value : Path.GetFileNameWithoutExtension(parts["time"].Value);
            // A file's name can't have the colon of a time.
            var at = Moment.TryParse(TimeAtEnd().Replace(time, "${hour}:${minute}")) ?? Moment.TryParse(time);
            // A group's name comes before the name of the member who handed in.
            string name = who[..^1].Any(settings.Roster.Knows) ? parts["who"].Value : who[^1];
            string id = parts["id"].Value;
            yield return new Upload(entry, $"{who[0]}_{id}", [new Person(name, [new(IdKind.Brightspace, id)])])
            {
                // Attempts whose order is unknown are separate submissions, between which the instructor decides.
                Key = $"{id}-{parts["assignment"].Value}{(at is null ? time : "")}",
                FileName = hasFile ? parts["file"].Value : null,
                At = at,
                UnreadTime = at is null ? time : null,
            };
        }
    }

    /// <inheritdoc/>
    protected override int Evidence(IReadOnlyList<ClassEntry> entries, ImportSettings settings) =>
        entries.Count(entry => Form().IsMatch(entry.Name));

    // Finds the time in 'Oct 15, 2026 1024 PM', so that it can become '10:24 PM'.
    [GeneratedRegex(
        "(?<=20[0-9]{2}.* )(?<hour>[0-9]{1,2})[_ ]?(?<minute>[0-9]{2})(?=( [AP]M)?$)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeAtEnd();

    // The time has a year, and at least four more digits for the day and the time of day.
    [GeneratedRegex(
        "^(?<id>[0-9]+)-(?<assignment>[0-9]+) ?- (?<who>.+?) - "
        + "(?<time>(?=(((?! - )[^0-9])*[0-9]){8})((?! - ).)*(?<![0-9])20[0-9]{2}(?![0-9])((?! - ).)*)( - (?<file>.+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
