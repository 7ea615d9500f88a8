using System.CommandLine;
using Labs.Grader.Classes;

namespace Labs.Grader.Commands;

/// <content>
/// <para>The part of <c>labs batch</c> that stores a run's options in the results folder, and restores them later. A class is graded many
/// times as late work arrives, and leaving out an option such as <c>--deadline</c> in one of those runs would change scores.</para>
/// <para>There are two forms of the command line:</para>
/// <list type="bullet">
/// <item>The <i>short form</i>, <c>batch RESULTS</c>, stands for <c>batch LAB DIR --out RESULTS --resume</c> with the remembered
/// options.</item>
/// <item>The <i>long form</i> names LAB and DIR, the download with the submissions. It gets the remembered options only if it refers to the
/// last run, as with <c>--resume</c>.</item>
/// </list>
/// <para>A typed option replaces the remembered one, and <c>--forget</c> switches one off. <see cref="RememberedOptions"/> does the storing
/// and merging.</para>
/// </content>
internal sealed partial class BatchCommand
{
    private readonly Option<string[]> _forget = RememberedOptions.CreateForgetOption();

    // Several processes (shards) may grade a class into one folder. Its options are read only once, because another shard may change them
    // while this one starts.
    private RememberedOptions? _optionsAtStart;

    // What a results folder remembers. The options that are not listed either reveal seeds, or are meant for one run or one machine.
    private Symbol[] SymbolsToRemember =>
    [
        LabArgument, _download, .. _classOptions.All, _deadline, _attempts, _gradeFile, _gradeColumn, _feedback, _part, _trials, _seed,
        _seedSecret, _timeLimit, ReferenceOption, ModelOption, _requireIsolation,
    ];

    private bool IsShortForm(ParseResult parsed) => parsed.GetValue(_download) is null && parsed.GetValue(_out) is null;

    // Returns the results folder; null if the long form has no --out. In the short form, the folder is in the position of LAB. It is
    // taken from the raw token, because that argument's parser may turn a path into a lab's name.
    private UserPath? ResultsPathOf(ParseResult parsed) =>
        IsShortForm(parsed) ? Context.PathOf(parsed.GetResult(LabArgument)!.Tokens[0].Value) : PathOf(parsed, _out);

    // Reads the folder's remembered options. Only the first call's arguments have any effect, because the result is cached.
    private RememberedOptions LoadRemembered(UserPath folder, bool isQuiet = false) => _optionsAtStart ??=
        new(Context, folder, SymbolsToRemember, paths: [_download, _classOptions.RosterOption, _gradeFile, _feedback, _seedSecret])
        {
            // --deadline is either a rule or the name of a file with the rule.
            TextOrFile = _deadline,
            // A remembered path that no longer exists is an error, except for this folder, which the batch creates.
            Output = _feedback,
            IsQuiet = isQuiet,
        };

    // Returns the command line to run. If the typed line continues the last run, it is parsed again with the remembered arguments and
    // options added. Otherwise it is returned as it is.
    private ParseResult WithRememberedOptions(ParseResult parsed)
    {
        bool isShortForm = IsShortForm(parsed);
        if (ResultsPathOf(parsed) is not { } folder) return parsed;

        var remembered = LoadRemembered(folder, parsed.GetValue(_quiet));
        bool hasResults = new ResultsFolder(folder).HasBatch;
        string? lastLab = remembered.ValueOf(LabArgument);
        if (hasResults && lastLab is null) TellThatOptionsAreLost(folder);

        string? lab = isShortForm ? lastLab : parsed.GetValue(LabArgument);
        string? download = parsed.GetValue(_download) ?? remembered.ValueOf(_download);
        if (lab is null || download is null)
            throw new InputException($"'{folder}' is not a results folder that remembers its lab and submissions; write labs batch LAB DIR --out RESULTS");

        bool isOtherLab = lastLab is not null && lastLab != lab;
        if (hasResults && isOtherLab)
            throw new InputException($"{folder} is the results folder of another lab, {lastLab}; name another folder with --out");

        // The long form gets no remembered options unless it refers to the last run. It also gets none if they are for another lab. That is
        // possible here only if the other lab had just a dry run, which stores options but no results.
        bool usesOnlyTypedOptions = parsed.GetValue(_download) is not null && (!RefersToLastRun(parsed) || isOtherLab);
        if (usesOnlyTypedOptions)
        {
            // Say which remembered options don't apply. Skip that if the run will be refused anyway: without --resume, ResultsFolder.Open
            // refuses to grade into a folder that has results.
            bool willBeRefused = hasResults && !parsed.GetValue(_dryRun);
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

    // Stores this run's options in the results folder. Returns the lines of a warning about dropped options: those that affect scores, and
    // that an earlier run had but this run lacks. The folder keeps them separately, so that every run warns until they are given again or
    // named in --forget.
    private IReadOnlyList<string> SaveOptions(ParseResult completed, ResultsFolder results)
    {
        var options = LoadRemembered(results.Folder);
        string lab = completed.GetRequiredValue(LabArgument);
        var lastOptions = options.ValueOf(LabArgument) == lab ? options.Remembered : null;
        var dropped = new DroppedOptions(results.Folder, lastOptions, options.GivenIn(completed), completed.GetValue(_forget) ?? []);
        // The folder must be locked before the first write. This throws if another command has got there first.
        results.Lock?.BeginWriting();
        dropped.Save();
        options.Save(completed);
        return dropped.Warning(lab, completed.GetRequiredValue(_download), results.HasBatch);
    }

    private bool RefersToLastRun(ParseResult parsed) =>
        parsed.GetValue(_resume) || parsed.GetValue(_regrade) || parsed.GetValue(_only) is [_, ..] || parsed.GetValue(_forget) is [_, ..];
}
