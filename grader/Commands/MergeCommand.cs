using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs merge RESULT... --json FILE</c>, which combines the results of a grading that was split among
/// machines.</summary>
/// <remarks>With <c>grade --shard I/N</c>, each machine runs a share of the scenarios (a <i>shard</i>) and writes its own result file. The
/// merged file must be identical to the result of grading without shards.</remarks>
internal sealed class MergeCommand(CommandContext context)
    : LabsCommand(context, "merge", "Combines the results of 'grade --shard' into one, identical to a grading without shards.")
{
    private readonly Argument<string[]> _files = new("RESULT")
    {
        Description = "The result files of all shards, in any order",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _json =
        new("--json") { HelpName = "FILE", Description = "Write the combined result to this file", Required = true };

    protected override Symbol[] Symbols => [_files, _json];

    protected override int Run(ParseResult parsed)
    {
        var path = Context.PathOf(parsed.GetRequiredValue(_json));
        OutputFile.Check(path);
        LabResult[] shards = [.. parsed.GetRequiredValue(_files).Select(file => Read(Context.PathOf(file)))];
        // Merge refuses a shard that is missing, repeated or from another grading. WrapFormatErrors turns that into a message for the user.
        var merged = InputException.WrapFormatErrors("the results can't be merged: ", () => ResultShards.Merge(shards));
        // A result stores evidence, such as a timeline, only for its first few bugs. A shard can't know which those are, and stores
        // evidence for later bugs too, so the surplus is removed here.
        var result = FailureEvidence.AfterMerge(merged);
        OutputFile.Write(path, stream => ResultFile.Write(stream, result));
        string points = LabResult.DescribePoints(result.Score, result.MaxScore, result.HiddenPoints);
        Context.Print($"{result.Lab}, {PlainText.Line(result.Submission)}: {points}{GradedScope.SuffixFor(result)}.");
        return result.Score == result.MaxScore ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    // The reader's error messages are worded to follow the prefix "FILE is ".
    private static LabResult Read(UserPath path) =>
        InputException.WrapFormatErrors($"{path} is ", () => ResultReader.Read(InputFile.Read(path)));
}
