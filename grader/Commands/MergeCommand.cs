using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary><c>labs merge RESULT... --json FILE</c>: combines the results of several shards.</summary>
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
        var merged = InputException.OnFormatError("the results can't be merged: ", () => ResultShards.Merge(shards));
        var result = FailureEvidence.AfterMerge(merged);
        OutputFile.Write(path, stream => ResultFile.Write(stream, result));
        string points = LabResult.DescribePoints(result.Score, result.MaxScore, result.HiddenPoints);
        Context.Print($"{result.Lab}, {PlainText.Line(result.Submission)}: {points}{Coverage.RemarkOn(result)}.");
        return result.Score == result.MaxScore ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    private static LabResult Read(UserPath path) =>
        InputException.OnFormatError($"{path} is ", () => ResultReader.Read(InputFile.Read(path)));
}
