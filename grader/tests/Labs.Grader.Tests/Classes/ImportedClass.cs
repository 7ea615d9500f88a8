using System.IO.Compression;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>A download and a roster in a temporary folder, which are read in this process.</summary>
internal sealed class ImportedClass : IDisposable
{
    private readonly ScratchFolder _folder = new();

    /// <summary>The roster's text; null for none.</summary>
    public string? Roster { get; init; }

    /// <summary>The text of a platform's grade file; null for none.</summary>
    public string? GradeFile { get; init; }

    /// <summary>The rows of the decisions, below the header; null for none.</summary>
    public string? Decisions { get; set; }

    /// <summary>Whether the download is a folder, and not a zip archive.</summary>
    public bool IsUnpacked { get; init; }

    /// <summary>The platform to read the download as; null to decide by its names.</summary>
    public string? Platform { get; init; }

    /// <summary>The folder for the results.</summary>
    public ResultsFolder Results => new(PathOf("out"));

    /// <summary>Makes the table of a class that is not graded yet.</summary>
    public static MatchingTable TableOf(ClassImport import)
    {
        var rules = new CourseRules(import.Authorship, deadline: null) { MaxScore = 30 };
        return new(import, [.. import.Submissions.Select(submission => rules.ComputeGrades(submission, countedResult: null))]);
    }

    /// <summary>Lists what the instructor is told to check.</summary>
    public static IEnumerable<string> Warnings(ClassImport import)
    {
        var rules = new CourseRules(import.Authorship, deadline: null) { MaxScore = 30 };
        return new ImportReport(
            import, rules, [.. import.Submissions.Select(submission => rules.ComputeGrades(submission, countedResult: null))]).Warnings();
    }

    /// <summary>Says for each student which submission counts and when it was handed in, or why none does.</summary>
    public static string Outcomes(ClassImport import) => string.Join(" | ", TableOf(import).Rows
        .Where(row => row.Source == MatchingTable.OfRoster)
        .Zip(import.Settings.Roster.Members, (row, member) => $"{member.Login}: {(row.Outcome == MatchingOutcome.Graded ? row.Submission : row.OutcomeInWords)} {row.Time}".Trim()));

    /// <summary>Returns the path of a file beside the download.</summary>
    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    /// <summary>Writes a download, and reads the class.</summary>
    /// <param name="files">The paths of the files. A file's text may follow its path after a line feed.</param>
    public ClassImport Read(IEnumerable<string> files)
    {
        string download = PathOf(IsUnpacked ? "class" : "class.zip");
        Write(download, [.. files.Select(file => file.Split('\n', 2))]);
        Directory.CreateDirectory(PathOf("out"));
        if (Decisions is not null) _folder.Write("out/decisions.csv", $"submission,student,submitted\n{Decisions}");
        var roster = RosterOf("roster.csv", Roster);
        var settings = new ImportSettings
        {
            Lab = "raft",
            Roster = GradeFile is null ? roster : roster.MergeWith(RosterOf("grades.csv", GradeFile)),
            Decisions = Classes.Decisions.Read(PathOf("out")),
            Platform = Classes.Platform.All.SingleOrDefault(platform => platform.Name == Platform),
        };
        return ClassImport.Read(download, Results.Layout, settings);
    }

    /// <inheritdoc/>
    public void Dispose() => _folder.Dispose();

    private Roster RosterOf(string name, string? text)
    {
        if (text is null) return Classes.Roster.None;
        _folder.Write(name, text);
        return RosterFile.Read(PathOf(name));
    }

    private void Write(string download, string[][] files)
    {
        using var zip = IsUnpacked ? null : new ZipArchive(File.Create(download), ZipArchiveMode.Create);
        foreach (string[] file in files)
        {
            string path = Path.Combine(download, file[0]);
            if (zip is null) Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using var text = new StreamWriter(zip?.CreateEntry(file[0]).Open() ?? File.Create(path));
            text.Write(file.ElementAtOrDefault(1));
        }
    }
}
