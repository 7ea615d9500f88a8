using System.Globalization;
using System.IO.Compression;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;

namespace Labs.Benchmarks;

/// <summary>Measures the processor time from a download and a roster to the table of who handed in what.</summary>
internal static class ImportFigures
{
    private const int GradescopeStudents = 200;
    private const int GradescopeAttempts = 50;
    private const int TestsInResult = 30;

    /// <summary>Prints a line for each platform, and one for a Gradescope export with the results of 10,000 attempts.</summary>
    public static void Print(int students)
    {
        (string Platform, Func<int, string> NameOf)[] downloads =
        [
            ("clones", i => $"cs1-lab1-s{i}/Server.cs"),
            ("canvas", i => $"family{i}xgiven{i}x_{i}_{100_000 + i}_lab.zip"),
            ("moodle", i => $"Given{i}x Family{i}x_{i}_assignsubmission_file/lab.zip"),
            ("blackboard", i => $"Lab 2_s{i}_attempt_2026-10-15-21-10-05_lab.zip"),
            ("brightspace", i => $"{i}-55 - Given{i}x Family{i}x - Oct 15, 2026 1024 PM/lab.zip"),
            ("no match", i => $"cs1-lab1-stranger-{i}/Server.cs"),
        ];
        foreach (var (platform, nameOf) in downloads) Measure(platform, students, nameOf, _ => { });
        Measure("gradescope", students, i => $"submission_{i}/Server.cs", zip => WriteMetadata(zip, students, attempts: 0));
        Measure(
            "10,000 attempts",
            GradescopeStudents,
            i => $"submission_{i}/Server.cs",
            zip => WriteMetadata(zip, GradescopeStudents, GradescopeAttempts));
    }

    private static void Measure(string title, int students, Func<int, string> nameOf, Action<ZipArchive> add)
    {
        var folder = Directory.CreateTempSubdirectory("labs-");
        string download = Path.Combine(folder.FullName, "class.zip"), roster = Path.Combine(folder.FullName, "roster.csv");
        int[] all = [.. Enumerable.Range(1, students)];
        File.WriteAllLines(roster, all.Select(i => $"s{i},Given{i}x Family{i}x,s{i}@example.edu").Prepend("login,name,email"));
        long bytes;
        using (var zip = ZipFile.Open(download, ZipArchiveMode.Create))
        {
            foreach (int i in all) Write(zip, nameOf(i));
            add(zip);
        }

        using (var zip = ZipFile.OpenRead(download)) bytes = zip.Entries.Sum(entry => entry.Length);
        var before = Environment.CpuUsage.TotalTime;
        var catalog = new LabCatalog(Installation.Folder);
        var settings = new ImportSettings { Roster = RosterFile.Read(roster) }.WithLab(
            catalog, catalog.Labs().Select(catalog.LabOf).First(lab => lab.BuildsOn.Count == 0), withReference: []);
        var import = ClassImport.Read(download, new ResultsLayout(Path.Combine(folder.FullName, "out")), settings);
        var rules = new CourseRules(import.Authorship, deadline: null) { MaxScore = 100 };
        int matched = new MatchingTable(import, [.. import.Submissions.Select(one => rules.ComputeGrades(one, countedResult: null))]).Rows
            .Count(row => row is { Source: MatchingTable.OfRoster, Outcome: MatchingOutcome.Graded });
        double seconds = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{title,-16} {matched,6:N0} of {students,6:N0} matched, {bytes / 1e6,4:0} MB: {seconds:0.00} s"));
        folder.Delete(recursive: true);
    }

    private static void Write(ZipArchive zip, string name)
    {
        using var file = zip.CreateEntry(name).Open();
        using var inner = name.EndsWith(".zip", StringComparison.Ordinal) ? new ZipArchive(file, ZipArchiveMode.Create) : null;
        using var source = inner?.CreateEntry("Work.cs").Open() ?? file;
        source.Write("class Work;"u8);
    }

    private static void WriteMetadata(ZipArchive zip, int students, int attempts)
    {
        string output = string.Concat(Enumerable.Repeat("          two servers applied different commands at one index of the log\n", 12));
        string tests = string.Concat(Enumerable.Range(0, TestsInResult).Select(i =>
            $"      - name: Servers agree in case {i}\n        score: 0.0\n        max_score: 2.0\n        output: |\n{output}"));
        using var text = new StreamWriter(zip.CreateEntry(GradescopeMetadata.FileName, CompressionLevel.Fastest).Open());
        for (int i = 1; i <= students; i++)
        {
            text.Write($"submission_{i}:\n  :submitters:\n  - :email: s{i}@example.edu\n  :created_at: 2026-10-15 21:10:05 Z\n  :history:\n");
            for (int attempt = 0; attempt < attempts; attempt++) text.Write($"  - :id: {attempt}\n    :results:\n      tests:\n{tests}");
        }
    }
}
