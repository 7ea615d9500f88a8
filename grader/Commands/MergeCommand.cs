using System.CommandLine;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Commands;

/// <summary><c>labs merge RESULT... --json FILE</c>: combines the results of several shares.</summary>
internal static class MergeCommand
{
    public static Command Make(CommandContext context)
    {
        var files = new Argument<string[]>("RESULT")
        {
            Description = "The result files of all shards, in any order",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = new Option<string>("--json")
        {
            HelpName = "FILE",
            Description = "Write the combined result to this file",
            Required = true,
        };
        var command = new Command("merge", "Combines the results of 'grade --shard' into one, identical to a grading without shards.")
        {
            files, json,
        };
        command.SetAction(parsed =>
        {
            var path = context.PathOf(parsed.GetRequiredValue(json));
            OutputFile.Check(path);
            var result = Merge([.. parsed.GetRequiredValue(files).Select(file => Read(context.PathOf(file)))]);
            OutputFile.Write(path, stream => ResultFile.Write(stream, result));
            context.Print($"{result.Lab}, {PlainText.Line(result.Submission)}: {result.Score} of {result.MaxScore} points.");
            return result.Score == result.MaxScore ? ExitStatus.Passed : ExitStatus.PointsLost;
        });
        return command;
    }

    private static LabResult Merge(LabResult[] shards)
    {
        try
        {
            return ResultShards.Merge(shards);
        }
        catch (FormatException error)
        {
            throw new InputException($"the results can't be merged: {error.Message}");
        }
    }

    private static LabResult Read(UserPath path)
    {
        try
        {
            return ResultReader.Read(InputFile.Read(path));
        }
        catch (FormatException error)
        {
            throw new InputException($"{path} is {error.Message}");
        }
    }
}
