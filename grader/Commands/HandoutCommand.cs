using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs handout DIR</c>: writes the students' repository.</summary>
internal sealed class HandoutCommand(CommandContext context)
    : LabsCommand(context, "handout", "Writes the students' repository: the labs without solutions, and the grader as a package.")
{
    private const string PlanningPage = "grader/recipes/planning.md";

    private readonly Argument<string?> _students = new("DIR")
    {
        Description = "The folder for the students' repository; it must be new or empty",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _gradescope = Inputs.Value(
        "--gradescope", "DIR", "Write an autograder for Gradescope for each lab to this folder, with a zip archive to upload");

    private readonly Option<string[]> _labs = Inputs.Values(
        "--labs", "LAB,LAB", $"Only these labs, or 'all' (default: those in {CourseSettings.FilePath}, or else the standard labs)");

    private readonly Option<string?> _feed = Inputs.Value(
        "--feed", "SOURCE", "Get the packages of Labs from this NuGet feed, an address or a folder (default: the handout contains them)");

    private readonly Option<string?> _packages = Inputs.Value(
        "--packages", "DIR", "Write the packages of Labs to this folder; with --feed, those that the handout expects in that feed");

    private readonly Option<bool> _noHints = Inputs.Flag("--no-hints", "Leave the folded hints out of the labs' pages");
    private readonly Option<bool> _hints = Inputs.Flag("--hints", $"Keep the hints, even if {CourseSettings.FilePath} leaves them out");

    protected override Symbol[] Symbols => [_students, _labs, _gradescope, _feed, _packages, _noHints, _hints];

    protected override int Run(ParseResult parsed)
    {
        var (students, bundles) = (Context.PathOf(parsed.GetValue(_students)), PathOf(parsed, _gradescope));
        var (source, folder) = (PathOf(parsed, _feed), PathOf(parsed, _packages));
        bool hasHandout = students is not null || bundles is not null;
        if (!hasHandout && (folder is null || source is not null))
            throw new InputException("no output folder given; use 'labs handout DIR' or 'labs handout --gradescope DIR'");
        var stated = CourseSettings.Load(Catalog.Course);
        var course = new CourseFiles(Catalog) { Settings = WithOptions(stated, parsed) };
        var labs = course.Choose(withOptIn: !hasHandout);
        var earlier = students is null ? null : EarlierHandout.In(students);
        if (earlier is not null && !earlier.MayEqual(labs)) throw Refusal(parsed, earlier, labs);
        var report = new HandoutReport(Catalog, course.Settings);
        var packages = new Lazy<PackageSet>(() => hasHandout ? PackageSet.ForRepository() : PackageSet.ForRelease(course.Of(labs)));
        IReadOnlyList<SourceFile> given = [];
        if (hasHandout)
        {
            var feed = source is null ? Feed.InRepository(packages.Value) : Feed.Named(source, folder is null ? null : packages.Value);
            var files = new HandoutFiles(Catalog, course, feed);
            if (students is not null)
            {
                given = files.ForStudents(labs);
                if (earlier is not null && !earlier.IsSameAs(given)) throw Refusal(parsed, earlier, labs);
                WriteStudents(students, given, labs, report);
            }

            if (bundles is not null) WriteBundles(bundles, files, labs, report);
            if (source is not null) Context.Print($"Students need the packages of Labs {feed.Version} in the feed {feed.Source}.");
        }

        if (Catalog.Labs().Except(labs).ToList() is [_, ..] others && parsed.GetResult(_labs) is null)
            Context.Print($"Left out: {string.Join(", ", others)}. To choose the labs, list them in {CourseSettings.FilePath}, or give --labs.");
        if (students is not null) Context.Print(HintsLine(course.Settings.Hints, stated.Hints));
        if (folder is not null) WritePackages(folder, packages.Value);
        if (!hasHandout)
            Context.Print($"The tool has the labs {string.Join(", ", labs)}, {(course.Settings.Hints ? "with" : "without")} their hints.");
        if (SuiteBuild.Configuration != "Release")
            Context.Print("This is a debug build, which is slower and contains paths of this machine. For students, run ./lab handout.");
        if (students is not null) PrintNextSteps(students, given, labs);
        if (course.Warnings.Count > 0) Context.Print("\nCheck before you publish:");
        foreach (string warning in course.Warnings) Context.Print($"  {warning}");
        return ExitStatus.Passed;
    }

    // An update removes the labs that its handout lacks, so the new one must have the earlier ones, too.
    private InputException Refusal(ParseResult parsed, EarlierHandout earlier, IReadOnlyList<string> labs)
    {
        List<string> options = [$"--labs {string.Join(',', Catalog.Labs().Intersect(earlier.Labs.Concat(labs)))}"];
        if (Inputs.FirstGiven(parsed, _noHints, _hints) is { } hints) options.Add(hints.Name);
        if (parsed.GetValue(_feed) is { } feed) options.Add($"{_feed.Name} {ShellWord.Quote(feed)}");
        bool hasLauncher = File.Exists(Path.Combine(Context.Folder, "lab"));
        return earlier.Refusal(hasLauncher ? ShellWord.Launcher : "labs", string.Join(' ', options));
    }

    private CourseSettings WithOptions(CourseSettings settings, ParseResult parsed)
    {
        if (parsed.GetValue(_hints) && parsed.GetValue(_noHints))
            throw new InputException("--hints and --no-hints contradict each other; remove one of them");
        if (parsed.GetValue(_hints) || parsed.GetValue(_noHints)) settings = settings with { Hints = parsed.GetValue(_hints) };
        string[] labs = [.. (parsed.GetValue(_labs) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))];
        return labs.Length == 0 ? settings : settings with { Labs = labs };
    }

    private static string HintsLine(bool hasHints, bool hasHintsInFile) => (hasHints, hasHintsInFile) switch
    {
        (true, true) => $"Students get the hints. To leave them out, write \"hints\": false in {CourseSettings.FilePath}.",
        (true, false) => "Students get the hints, because of --hints.",
        (false, true) => $"The hints are left out. To leave them out of each update, too, write \"hints\": false in {CourseSettings.FilePath}.",
        (false, false) => $"The hints are left out, as {CourseSettings.FilePath} says.",
    };

    private void WriteStudents(UserPath folder, IReadOnlyList<SourceFile> files, IReadOnlyList<string> labs, HandoutReport report)
    {
        HandoutFolder.Write(folder, files);
        Context.Print(
            $"{folder}: {files.Count:N0} files for students, with the labs {string.Join(", ", labs)}; release {CourseRelease.Of(folder)}.");
        foreach (string line in labs.SelectMany(report.ForStudents)) Context.Print(line);
        var news = report.RecordNews(labs, files);
        if (news.Count > 0) Context.Print($"New since your previous handout: {string.Join(", ", news)}.");
    }

    private void PrintNextSteps(UserPath folder, IReadOnlyList<SourceFile> files, IReadOnlyList<string> labs)
    {
        var command = new FirstCommand(files, [.. labs.Select(Catalog.LabOf)]);
        Context.Print("\nTo teach, give this folder to your students.\nTo learn, follow 'Your first hour' in its labs/README.md. It begins with:");
        Context.Print($"  cd {ShellWord.Quote(folder.ToString())}");
        Context.Print($"  {ShellWord.Launcher} {command.Arguments()}");
        // Only someone who has the course sees these lines. The handout itself must not send students to the solutions.
        if (File.Exists(Path.Combine(Catalog.Root, PlanningPage))) Context.Print($"{PlanningPage} estimates the hours for each part.");
        if (labs.Any(lab => File.Exists(SolutionPageOf(lab))))
            Context.Print($"When you have full points in a lab, compare your code with the solution that {SolutionPageOf("LAB")} names first.");
    }

    private string SolutionPageOf(string lab) => Path.Combine(Catalog.SolutionsFolder, lab, "README.md");

    private void WriteBundles(UserPath folder, HandoutFiles handout, IReadOnlyList<string> labs, HandoutReport report)
    {
        foreach (string lab in labs)
        {
            var files = handout.ForGradescope(lab);
            var bundle = folder.Combine(lab);
            HandoutFolder.Write(bundle, files);
            OutputFile.Write(bundle.Change(path => path + ".zip"), stream => HandoutFolder.WriteArchive(stream, files));
            Context.Print($"{bundle}.zip: {files.Count:N0} files for Gradescope to grade {lab}.");
            foreach (string line in report.ForGradescope(lab)) Context.Print($"  {line}");
        }
    }

    private void WritePackages(UserPath folder, PackageSet packages)
    {
        OutputFile.WriteAll(folder, packages.Files);
        Context.Print($"{Path.GetFullPath(folder)}: {packages.Files.Count} packages of Labs {packages.Version}.");
    }
}
