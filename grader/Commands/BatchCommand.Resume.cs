using System.CommandLine;
using Labs.Grader.Classes;

namespace Labs.Grader.Commands;

/// <content>
/// <para>The part of <c>labs batch</c> that stores a run's options in the results folder, and restores them later. A class is graded many
/// times as late work arrives, and leaving out an option such as <c>--deadline</c> in one of those runs would change scores.</para>
/// <para>The <i>short form</i>, <c>batch RESULTS</c>, stands for <c>batch LAB DIR --out RESULTS --resume</c> with the remembered options. A
/// <i>full</i> command line names LAB and DIR, and gets the remembered options only if it refers to the last run, as with <c>--resume</c>.
/// <see cref="RememberedOptions"/> does the storing and merging.</para>
/// </content>
internal sealed partial class BatchCommand
{
    private readonly Option<string[]> _forget = RememberedOptions.CreateForgetOption();

    // The folder's options are read only once, because another shard may change them while this one starts.
    private RememberedOptions? _optionsAtStart;

    // What a results folder remembers. The options that are not listed either reveal seeds, or are meant for one run or one machine.
    private Symbol[] Remembered =>
    [
        LabArgument, _class, .. _classOptions.All, _deadline, _attempts, _gradeFile, _gradeColumn, _feedback, _part, _trials, _seed,
        _seedSecret, _timeLimit, ReferenceOption, ModelOption, _requireIsolation,
    ];

    private bool IsShortForm(ParseResult parsed) => parsed.GetValue(_class) is null && parsed.GetValue(_out) is null;

    // Returns the results folder; null if a full command line has no --out. In the short form, the folder is in the position of LAB. It is
    // taken from the raw token, because that argument's parser may turn a path into a lab's name.
    private UserPath? FolderOf(ParseResult parsed) =>
        IsShortForm(parsed) ? Context.PathOf(parsed.GetResult(LabArgument)!.Tokens[0].Value) : PathOf(parsed, _out);

    // Only the first call's arguments have any effect, because the result is cached.
    private RememberedOptions OptionsOf(UserPath folder, bool isQuiet = false) => _optionsAtStart ??=
        new(Context, folder, Remembered, paths: [_class, _classOptions.RosterOption, _gradeFile, _feedback, _seedSecret])
        {
            TextOrFile = _deadline,
            Output = _feedback,
            IsQuiet = isQuiet,
        };

    // Returns the command line to run. If the typed line continues the last run, it is parsed again with the remembered arguments and
    // options added. Otherwise it is returned as it is.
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

        // A full command line gets no remembered options unless it refers to the last run. It also gets none if they are for another lab,
        // which at this point can only have had a dry run.
        bool usesOnlyTypedOptions = parsed.GetValue(_class) is not null && (!RefersToLastRun(parsed) || isOtherLab);
        if (usesOnlyTypedOptions)
        {
            // Say which remembered options don't apply. Skip that if the run will be refused anyway: without --resume, ResultsFolder.Open
            // refuses to grade into a folder that has results.
            bool willBeRefused = hasBatch && !parsed.GetValue(_dryRun);
            if (!willBeRefused) remembered.PrintDropped(parsed);
            return parsed;
        }

        List<string> arguments = [lab, download];
        if (isShortForm) arguments.Add($"{_out.Name}={folder.Shown}");
        // The short form implies --resume, unless the user has typed that option. "Implicit" marks a default that the parser filled in.
        if (isShortForm && parsed.GetResult(_resume) is not { Implicit: false }) arguments.Add(_resume.Name);
        return remembered.AddRemembered(parsed, arguments, parsed.GetValue(_forget) ?? []);
    }

    private void TellThatOptionsAreLost(UserPath folder) => Context.Print(
        $"{folder} can't remember its options, because it has no {ResultsLayout.Options}; releases before 1.5.0 wrote none. Give "
        + "--roster, --deadline, --grade-file, --feedback and all other options once more. Those that you leave out don't apply.");

    // Stores this run's options in the results folder. Returns the lines of a warning if the run lacks options that affect scores and that
    // an earlier run had (see DroppedOptions).
    private IReadOnlyList<string> Remember(ParseResult completed, ResultsFolder results)
    {
        var options = OptionsOf(results.Folder);
        string lab = completed.GetRequiredValue(LabArgument);
        var lastOptions = options.ValueOf(LabArgument) == lab ? options.Remembered : null;
        var dropped = new DroppedOptions(results.Folder, lastOptions, options.GivenIn(completed), completed.GetValue(_forget) ?? []);
        results.Lock?.BeginWriting();
        dropped.Save();
        options.Save(completed);
        return dropped.Warning(lab, completed.GetRequiredValue(_class), results.HasBatch);
    }

    private bool RefersToLastRun(ParseResult parsed) =>
        parsed.GetValue(_resume) || parsed.GetValue(_regrade) || parsed.GetValue(_only) is [_, ..] || parsed.GetValue(_forget) is [_, ..];
}
