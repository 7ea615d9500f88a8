using System.CommandLine;
using Labs.Grader.Classes;

namespace Labs.Grader.Commands;

/// <content>The options that a results folder remembers.</content>
internal sealed partial class BatchCommand
{
    private readonly Option<string[]> _forget = KeptOptions.Forget();

    // The other options reveal seeds, or are meant for one run or one machine.
    private Symbol[] Remembered =>
    [
        LabArgument, _class, .. _classOptions.All, _deadline, _attempts, _gradeFile, _gradeColumn, _feedback, _part, _trials, _seed,
        _seedSecret, _timeLimit, ReferenceOption, ModelOption, _requireIsolation,
    ];

    private KeptOptions OptionsOf(UserPath folder) =>
        new(Context, folder, Remembered, paths: [_class, _classOptions.RosterOption, _gradeFile, _feedback, _seedSecret])
        {
            TextOrFile = _deadline,
            Output = _feedback,
        };

    // 'batch RESULTS' is short for 'batch LAB DIR --out RESULTS --resume'.
    private ParseResult Complete(ParseResult parsed)
    {
        string first = parsed.GetResult(LabArgument)!.Tokens[0].Value;
        bool isShort = parsed.GetValue(_class) is null && parsed.GetValue(_out) is null;
        var folder = isShort ? Context.PathOf(first) : PathOf(parsed, _out);
        if (folder is null) return parsed;
        var options = OptionsOf(folder);
        string? lab = isShort ? options.ValueOf(LabArgument) : parsed.GetValue(LabArgument);
        string? download = parsed.GetValue(_class) ?? options.ValueOf(_class);
        if (new ResultsFolder(folder).HasBatch && options.ValueOf(LabArgument) is null)
        {
            Context.Print(
                $"{folder} can't remember its options, because it has no {ResultsLayout.Options}; releases before 1.5.0 wrote none. Give "
                + "--roster, --deadline, --grade-file, --feedback and all other options once more. Those that you leave out don't apply.");
        }

        if (lab is null || download is null)
            throw new InputException($"'{folder}' is not a results folder that remembers its lab and submissions; write labs batch LAB DIR --out RESULTS");
        if (options.ValueOf(LabArgument) is { } other && other != lab)
            throw new InputException($"{folder} is the results folder of another lab, {other}; name another folder with --out");
        List<string> arguments = [lab, download];
        if (isShort) arguments.Add($"{_out.Name}={first}");
        if (isShort && parsed.GetResult(_resume) is not { Implicit: false }) arguments.Add(_resume.Name);
        var output = parsed.GetValue(_quiet) ? TextWriter.Null : Context.Output;
        return options.Complete(parsed, arguments, parsed.GetValue(_forget) ?? [], output);
    }
}
