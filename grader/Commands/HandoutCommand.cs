using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary><c>labs handout DIR</c>: writes the students' repository.</summary>
internal sealed class HandoutCommand(CommandContext context)
    : LabsCommand(context, "handout", "Writes the students' repository: the labs without solutions, and the grader as a package.")
{
    private readonly Argument<string?> _students = new("DIR")
    {
        Description = "The folder for the students' repository; it must be new or empty",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _gradescope = Inputs.Value(
        "--gradescope", "DIR", "Write an autograder for Gradescope for each lab to this folder, with a zip archive to upload");

    private readonly Option<string[]> _labs = Inputs.Values("--labs", "LAB,LAB", "Only these labs");
    private readonly Option<string?> _feed = Inputs.Value(
        "--feed", "SOURCE", "Get the packages of Labs from this NuGet feed, an address or a folder (default: the handout contains them)");

    private readonly Option<string?> _packages = Inputs.Value(
        "--packages", "DIR", "Write the packages of Labs to this folder; with --feed, those that the handout expects in that feed");

    private readonly Option<bool> _noHints = Inputs.Flag("--no-hints", "Leave the folded hints out of the labs' pages");

    protected override Symbol[] Symbols => [_students, _labs, _gradescope, _feed, _packages, _noHints];

    protected override int Run(ParseResult parsed)
    {
        var (students, bundles) = (Context.PathOf(parsed.GetValue(_students)), PathOf(parsed, _gradescope));
        var (source, folder) = (PathOf(parsed, _feed), PathOf(parsed, _packages));
        bool hasHandout = students is not null || bundles is not null;
        if (!hasHandout && (folder is null || source is not null))
            throw new InputException("no output folder given; use 'labs handout DIR' or 'labs handout --gradescope DIR'");
        var course = new CourseFiles(Catalog) { HasHints = !parsed.GetValue(_noHints) };
        var labs = course.Choose([.. (parsed.GetValue(_labs) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))]);
        var packages = new Lazy<PackageSet>(() => hasHandout ? PackageSet.ForRepository() : PackageSet.ForRelease(course.Of(labs)));
        if (hasHandout)
        {
            var feed = source is null ? Feed.InRepository(packages.Value) : Feed.Named(source, folder is null ? null : packages.Value);
            var files = new HandoutFiles(Catalog, course, feed);
            if (students is not null) WriteStudents(students, files.ForStudents(labs), labs);
            if (bundles is not null) WriteBundles(bundles, files, labs);
            if (source is not null) Context.Print($"Students need the packages of Labs {feed.Version} in the feed {feed.Source}.");
        }

        if (students is not null && !course.HasHints) Context.Print("The hints are left out. Give --no-hints for each update, too.");
        if (folder is not null) WritePackages(folder, packages.Value);
        if (SuiteBuild.Configuration != "Release")
            Context.Print("This is a debug build, which is slower and contains paths of this machine. For students, run ./lab handout.");
        if (students is not null) PrintNextSteps(students, labs);
        return ExitStatus.Passed;
    }

    private void WriteStudents(UserPath folder, IReadOnlyList<SourceFile> files, IReadOnlyList<string> labs)
    {
        HandoutFolder.Write(folder, files);
        Context.Print(
            $"{folder}: {files.Count:N0} files for students, with the labs {string.Join(", ", labs)}; release {CourseRelease.Of(folder)}.");
        foreach (var suite in labs.Select(lab => new SuiteCopy(Catalog, lab, isForStudents: true)))
        {
            foreach (string line in DroppedParts.Describe(Catalog, suite.Built.Suite)) Context.Print(line);
            string lab = suite.Built.Suite.Lab.Name;
            foreach (string lower in suite.Built.Suite.Lab.WithModel) Context.Print($"{lab} runs on the model of {lower}.");
            if (suite.Built.Suite.Scenarios.Where(scenario => scenario.IsHidden).ToList() is not [_, ..] hidden) continue;
            string what = $"{Count(hidden.Count, "hidden scenario")} of {lab}, with {Count(hidden.Sum(one => one.Points), "point")}";
            Context.Print(suite.HasHidden ? $"Students get {what}, because of \"releaseHidden\" in its lab.json." : $"Students don't get {what}.");
        }
    }

    private void PrintNextSteps(UserPath folder, IReadOnlyList<string> labs)
    {
        Context.Print("\nTo teach, give this folder to your students.\nTo learn, follow 'Your first hour' in its labs/README.md. It begins with:");
        Context.Print($"  cd {ShellWord.Quote(folder.ToString())}");
        Context.Print($"  {ShellWord.Launcher} grade {(labs.Count == 1 ? labs[0] : "LAB")} --part A --trials 1");
    }

    private void WriteBundles(UserPath folder, HandoutFiles handout, IReadOnlyList<string> labs)
    {
        foreach (string lab in labs)
        {
            var files = handout.ForGradescope(lab);
            var bundle = folder.Combine(lab);
            HandoutFolder.Write(bundle, files);
            OutputFile.Write(bundle.Change(path => path + ".zip"), stream => HandoutFolder.WriteArchive(stream, files));
            Context.Print($"{bundle}.zip: {files.Count:N0} files for Gradescope to grade {lab}.");
        }
    }

    private void WritePackages(UserPath folder, PackageSet packages)
    {
        OutputFile.WriteAll(folder, packages.Files);
        Context.Print($"{Path.GetFullPath(folder)}: {packages.Files.Count} packages of Labs {packages.Version}.");
    }
}
