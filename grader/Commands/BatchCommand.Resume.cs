using System.CommandLine;
using Labs.Grader.Classes;

namespace Labs.Grader.Commands;

/// <content>The options that a results folder remembers.</content>
internal sealed partial class BatchCommand
{
    private readonly Option<string[]> _forget = KeptOptions.Forget();

    // The folder's options are read only once, because another shard may change them while this one starts.
    private KeptOptions? _optionsAtStart;

    // The other options reveal seeds, or are meant for one run or one machine.
    private Symbol[] Remembered =>
    [
        LabArgument, _class, .. _classOptions.All, _deadline, _attempts, _gradeFile, _gradeColumn, _feedback, _part, _trials, _seed,
        _seedSecret, _timeLimit, ReferenceOption, ModelOption, _requireIsolation,
    ];

    private bool IsShortForm(ParseResult parsed) => parsed.GetValue(_class) is null && parsed.GetValue(_out) is null;

    private UserPath? FolderOf(ParseResult parsed) =>
        IsShortForm(parsed) ? Context.PathOf(parsed.GetResult(LabArgument)!.Tokens[0].Value) : PathOf(parsed, _out);

    private KeptOptions OptionsOf(UserPath folder, bool isQuiet = false) => _optionsAtStart ??=
        new(Context, folder, Remembered, paths: [_class, _classOptions.RosterOption, _gradeFile, _feedback, _seedSecret])
        {
            TextOrFile = _deadline,
            Output = _feedback,
            IsQuiet = isQuiet,
        };

    // Adds the remembered options to a command line that continues the last run. 'batch RESULTS' always does so: it is short for
    // 'batch LAB DIR --out RESULTS --resume'.
    private ParseResult Complete(ParseResult parsed)
    {
        bool isShortForm = IsShortForm(parsed);
        if (FolderOf(parsed) is not { } folder) return parsed;

        var remembered = OptionsOf(folder, parsed.GetValue(_quiet));
        bool hasBatch = new ResultsFolder(folder).HasBatch;
        string? lastLab = remembered.ValueOf(LabArgument);
        if (hasBatch && lastLab is null) TellThatOptionsAreLost(folder);

        string? lab = isShortForm ? lastLab : parsed.GetValue(LabArgument);
        string? download = parsed.GetValue(_class) ?? remembered.ValueOf(_class);
        if (lab is null || download is null)
            throw new InputException($"'{folder}' is not a results folder that remembers its lab and submissions; write labs batch LAB DIR --out RESULTS");

        bool isOtherLab = lastLab is not null && lastLab != lab;
        if (hasBatch && isOtherLab)
            throw new InputException($"{folder} is the results folder of another lab, {lastLab}; name another folder with --out");

        // A command line with LAB and DIR gets no remembered options, unless it has --resume, --regrade, --only or --forget. The options
        // of another lab's dry run never carry over.
        bool standsForItself = parsed.GetValue(_class) is not null && (!RefersToLastRun(parsed) || isOtherLab);
        if (standsForItself)
        {
            // Without --resume, ResultsFolder.Open refuses to grade into a folder with results. Such a run drops no option.
            bool willBeRefused = hasBatch && !parsed.GetValue(_dryRun);
            if (!willBeRefused) remembered.TellDropped(parsed);
            return parsed;
        }

        List<string> arguments = [lab, download];
        if (isShortForm) arguments.Add($"{_out.Name}={folder.Shown}");
        if (isShortForm && parsed.GetResult(_resume) is not { Implicit: false }) arguments.Add(_resume.Name);
        return remembered.Complete(parsed, arguments, parsed.GetValue(_forget) ?? []);
    }

    private void TellThatOptionsAreLost(UserPath folder) => Context.Print(
        $"{folder} can't remember its options, because it has no {ResultsLayout.Options}; releases before 1.5.0 wrote none. Give "
        + "--roster, --deadline, --grade-file, --feedback and all other options once more. Those that you leave out don't apply.");

    // Stores the options of a run, and returns the warning about those that a full command line has dropped.
    private IReadOnlyList<string> Remember(ParseResult completed, ResultsFolder results)
    {
        var options = OptionsOf(results.Folder);
        string lab = completed.GetRequiredValue(LabArgument);
        var last = options.ValueOf(LabArgument) == lab ? options.Remembered : null;
        var dropped = new DroppedOptions(results.Folder, last, options.GivenIn(completed), completed.GetValue(_forget) ?? []);
        results.Lock?.BeginWriting();
        dropped.Save();
        options.Save(completed);
        return dropped.Warning(lab, completed.GetRequiredValue(_class), results.HasBatch);
    }

    private bool RefersToLastRun(ParseResult parsed) =>
        parsed.GetValue(_resume) || parsed.GetValue(_regrade) || parsed.GetValue(_only) is [_, ..] || parsed.GetValue(_forget) is [_, ..];
}
