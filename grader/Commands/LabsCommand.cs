using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The base class of the subcommands of <c>labs</c>, which connects them to the parser (System.CommandLine) and provides the
/// inputs that many of them share.</summary>
/// <remarks>
/// <para>A command declares its options, validates them, and leaves the real work to other parts of the grader. <see cref="GradeCommand"/>
/// is a good first example. Each instance runs at most once. To report wrong input, throw an <see cref="InputException"/>:
/// <see cref="CommandLine"/> turns exceptions into messages and exit statuses.</para>
/// <para>To add a command, derive from this class, and list it in <see cref="Audience.All"/>. To add an option, list it in its command's
/// <see cref="Symbols"/>. If a results folder should remember a new option of <c>batch</c>, also list it in <c>BatchCommand.Resume.cs</c>.
/// Then regenerate the commands' reference page, as CONTRIBUTING.md describes under "Compatibility".</para>
/// <para>Instructors' scripts may rely on any command or option in the last release's manual. So to retire one, take it out of the manual
/// first, and delete it in the release after that.</para>
/// </remarks>
internal abstract class LabsCommand(CommandContext context, string name, string description)
{
    /// <summary>The console, working directory and environment, to be used instead of <c>Console</c> and <c>Environment</c>.</summary>
    protected CommandContext Context { get; private set; } = context;

    /// <summary>The course's labs and folders, which are located on first use.</summary>
    protected LabCatalog Catalog => field ??= LabCatalog.Find(Context);

    protected Argument<string> LabArgument { get; } = Inputs.Lab(context);

    protected Option<string?> SubmissionOption { get; } = Inputs.Value(
        "--submission", "PATH", "A repository, a folder of it or an archive; see grader/SUBMISSIONS.md (default: this repository)");

    protected Option<string[]> ReferenceOption { get; } = Inputs.Values(
        "--with-reference",
        "LAB",
        "Replace the submission's solution of this earlier lab with the reference solution");

    protected Option<string[]> ModelOption { get; } = Inputs.Models();

    /// <summary>The command's arguments and options, in the order in which its help lists them.</summary>
    /// <remarks>The shared inputs above are accepted only by commands that include them here.</remarks>
    protected abstract Symbol[] Symbols { get; }

    /// <summary>Creates the parser's object for this command, whose action calls <see cref="Run"/>.</summary>
    public Command Make()
    {
        var command = new Command(name, description) { Validators = { Validate } };
        foreach (var argument in Symbols.OfType<Argument>()) command.Add(argument);
        foreach (var option in Symbols.OfType<Option>()) command.Add(option);
        command.SetAction(parsed => Run(UseEncodingOf(parsed)));
        return command;
    }

    /// <summary>Does the command's work, and returns the exit status.</summary>
    protected abstract int Run(ParseResult parsed);

    /// <summary>Override this to check rules that involve several options. It runs during parsing, and adds its errors to
    /// <paramref name="result"/>.</summary>
    protected virtual void Validate(CommandResult result)
    {
    }

    /// <summary>Stores the value of <c>--encoding</c> in <see cref="Context"/>, and returns <paramref name="parsed"/> unchanged.</summary>
    /// <remarks>Each <see cref="UserPath"/> that is resolved afterwards carries the encoding to the code that reads the file. This method
    /// is called automatically before <see cref="Run"/>. Some commands add the options of their last run to the command line
    /// (<see cref="RememberedOptions"/>). They must then call this method again, since <c>--encoding</c> may be among those
    /// options.</remarks>
    protected ParseResult UseEncodingOf(ParseResult parsed)
    {
        if (Symbols.OfType<Option<string?>>().FirstOrDefault(option => option.Name == Inputs.EncodingName) is { } encoding)
            Context = Context with { Encoding = Encodings.Named(parsed.GetValue(encoding) ?? "utf-8") };
        return parsed;
    }

    /// <summary>Loads the test suite of the lab that <see cref="LabArgument"/> names, and builds it first if necessary.</summary>
    protected BuiltSuite OpenLab(ParseResult parsed) => Catalog.LoadSuite(parsed.GetRequiredValue(LabArgument));

    /// <summary>Returns which code the user wants to run: the submission, and the earlier labs whose solutions are to be replaced by the
    /// reference solution or by a fake (a <i>model</i>).</summary>
    protected SubmissionChoice ChoiceOf(ParseResult parsed) =>
        new(Catalog, PathOf(parsed, SubmissionOption), parsed.GetValue(ReferenceOption) ?? [])
        {
            WithModel = Inputs.ModelsIn(parsed, ModelOption),
        };

    /// <summary>Resolves an option's value against the working directory; returns null if the option was omitted.</summary>
    protected UserPath? PathOf(ParseResult parsed, Option<string?> option) => Context.PathOf(parsed.GetValue(option));

    /// <summary>Like <see cref="PathOf"/>, but also checks that the file can be written, so that a bad path fails before any work is
    /// done.</summary>
    protected UserPath? OutputOf(ParseResult parsed, Option<string?> option)
    {
        var path = PathOf(parsed, option);
        if (path is not null) OutputFile.Check(path);
        return path;
    }
}
