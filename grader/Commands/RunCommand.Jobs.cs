using System.CommandLine;
using System.Globalization;
using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Labs.Wire;

namespace Labs.Grader.Commands;

/// <content><c>labs run LAB --input DIR</c>: runs a batch job, such as MapReduce, on real processes. The workers are processes with the
/// student's code, which share a folder with copies of the input files. Some are killed and restarted at random, and the output must still
/// equal that of the lab's sequential implementation.</content>
internal sealed partial class RunCommand
{
    private const int WorkersDefault = 4;

    private readonly Option<string?> _input = Inputs.Value(
        "--input",
        "DIR",
        "For a lab whose workers process files: run a job on copies of this folder's text files, and kill some workers while it runs");

    private readonly Option<int?> _workers = Inputs.Count("--workers", "The number of workers for --input (default: 4)", max: 32);
    private readonly Option<string?> _output = Inputs.Value("--output", "DIR", "Put the output of --input into this folder");

    private int RunJob(ParseResult parsed, BuiltSuite suite, UserPath input)
    {
        string lab = suite.Suite.Lab.Name;
        var deployment = BuiltSuite.LoadJobDeployment(suite.Files) ?? throw new InputException($"{lab} does not work on files; leave out --input");
        Option[] forbidden = [.. ServiceOptions, _scenario, _seed];
        if (Inputs.FirstGiven(parsed, forbidden) is { } other)
            throw new InputException($"{other.Name} can't be used with --input");

        // A temporary folder, which is deleted on return. Files whose names the workers couldn't use are not copied, but listed in Skipped.
        using var folder = JobFolder.Create(input);
        // The correct output, as text by file name. Input and output share one folder, so their names must not collide.
        var expected = deployment.Compute(folder.Inputs);
        if (expected.Keys.FirstOrDefault(folder.Inputs.ContainsKey) is { } taken)
            throw new InputException($"{input} contains '{taken}', which is the name of an output file; use a folder without old output");

        // A job takes a while, so check first that its output can be saved. A job that passes has written exactly these files.
        SourceFile[] output = [.. expected.Select(file => new SourceFile(file.Key, Encoding.UTF8.GetBytes(file.Value)))];
        var target = PathOf(parsed, _output);
        if (target is not null) RoomFor(output, target);

        var submission = LoadedSubmission.Load(suite, ChoiceWithoutModels(parsed), Context.Cancel, isSimulated: false);
        int workers = parsed.GetValue(_workers) ?? WorkersDefault;
        Context.Print($"{lab}, {submission.Name}: {workers} workers on {folder.Inputs.Count} files.");
        foreach (string name in folder.Skipped)
            Context.Print($"skipped {PlainText.Line(name)}: {SharedFileName.Rule}");
        using var run = new JobRun(suite.Files, submission, folder, workers, Context.Print);
        // Run returns the reason for a failure, or null if the job has finished.
        string? failure = run.Run(Context.Cancel) ?? FirstDifference(expected, folder);
        string time = string.Create(CultureInfo.InvariantCulture, $"{run.Elapsed.TotalSeconds:0.0} s and {Quantity.Count(run.Kills, "kill")}");
        if (failure is not null)
        {
            Context.Print($"FAILED after {time}: {failure}");
            return ExitStatus.PointsLost;
        }

        Context.Print($"OK: after {time}, the output matches a sequential run.");
        SaveOutput(output, target);
        return ExitStatus.Passed;
    }

    // Describes the first expected file that is missing or wrong; null if all match. Other files in the folder are ignored.
    private static string? FirstDifference(IReadOnlyDictionary<string, string> expected, JobFolder folder)
    {
        foreach (var (name, text) in expected)
        {
            if (folder.Read(name) is not { } written) return $"the output file {name} is missing";
            if (written != text) return $"the output file {name} is wrong: {TraceText.Difference(written, text)}";
        }

        return null;
    }

    private void SaveOutput(SourceFile[] output, UserPath? target)
    {
        if (target is null)
        {
            Context.Print("To keep the output, add --output DIR.");
            return;
        }

        RoomFor(output, target).Write(output);
        Context.Print($"The {output.Length} output files are in {target}.");
    }

    // Opens the folder of --output, and throws if a file of the user is in the way.
    private OwnedFolder RoomFor(SourceFile[] output, UserPath target)
    {
        var owned = OwnedFolder.Shared(target, _output.Name, list: "output");
        owned.CheckRoomFor(output);
        return owned;
    }
}
