using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>The base class of the commands of <c>labs</c>, with the inputs that most of them share.</summary>
/// <remarks>
/// <para>A command declares its options, checks them, and calls the other folders of the grader to do the work. <see cref="GradeCommand"/>
/// is the one to read first. An object runs at most once. To report wrong input, throw an <see cref="InputException"/>:
/// <see cref="CommandLine"/> turns exceptions into messages and exit statuses.</para>
/// <para>To add a command, derive from this class, and list it in <see cref="Audience.All"/>. To add an option, list it in its command's
/// <see cref="Symbols"/>. If a results folder should remember a new option of <c>batch</c>, also list it in <c>BatchCommand.Resume.cs</c>.
/// Then approve the new reference page, as CONTRIBUTING.md describes.</para>
/// <para>A change must preserve this: a released command or option is never removed or renamed, because instructors' scripts rely on
/// it.</para>
/// </remarks>
internal abstract class LabsCommand(CommandContext context, string name, string description)
{
    protected CommandContext Context { get; private set; } = context;

    protected LabCatalog Catalog => field ??= LabCatalog.Find(Context);

    protected Argument<string> LabArgument { get; } = Inputs.Lab(context);

    protected Option<string?> SubmissionOption { get; } = Inputs.Value(
        "--submission", "PATH", "A repository, a folder of it or an archive; see grader/SUBMISSIONS.md (default: this repository)");

    protected Option<string[]> ReferenceOption { get; } = Inputs.Values(
        "--with-reference",
        "LAB",
        "Replace the submission's solution of this earlier lab with the reference solution");

    protected Option<string[]> ModelOption { get; } = Inputs.Models();

    /// <summary>The command's arguments and options, in the order of its help.</summary>
    protected abstract Symbol[] Symbols { get; }

    /// <summary>Creates the command for the parser.</summary>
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

    /// <summary>Reports errors of the command line that involve several options.</summary>
    protected virtual void Validate(CommandResult result)
    {
    }

    /// <summary>Applies a command line's <c>--encoding</c> to all paths that are resolved from now on, and returns that line.</summary>
    /// <remarks>A command must call this itself only for a line to which it has added remembered options.</remarks>
    protected ParseResult UseEncodingOf(ParseResult parsed)
    {
        if (Symbols.OfType<Option<string?>>().FirstOrDefault(option => option.Name == Inputs.EncodingName) is { } encoding)
            Context = Context with { Encoding = Encodings.Named(parsed.GetValue(encoding) ?? "utf-8") };
        return parsed;
    }

    protected BuiltSuite OpenLab(ParseResult parsed) => Catalog.Open(parsed.GetRequiredValue(LabArgument));

    protected SubmissionChoice ChoiceOf(ParseResult parsed) =>
        new(Catalog, PathOf(parsed, SubmissionOption), parsed.GetValue(ReferenceOption) ?? [])
        {
            WithModel = Inputs.ModelsIn(parsed, ModelOption),
        };

    /// <summary>Returns the path after an option; null if the option is not given.</summary>
    protected UserPath? PathOf(ParseResult parsed, Option<string?> option) => Context.PathOf(parsed.GetValue(option));

    /// <summary>Returns the path of a file to write, and checks before any work begins that it can be written.</summary>
    protected UserPath? OutputOf(ParseResult parsed, Option<string?> option)
    {
        var path = PathOf(parsed, option);
        if (path is not null) OutputFile.Check(path);
        return path;
    }
}
