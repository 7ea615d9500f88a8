using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The front end of the <c>labs</c> tool: parses the arguments, runs the chosen command, and turns any exception into a message
/// and an exit status.</summary>
/// <remarks>System.CommandLine does the parsing. This class rewords its errors, with suggestions for typos, and rejects some mistakes that
/// the parser would accept, such as those that an unset shell variable causes. The commands are registered in
/// <see cref="Audience.All"/>.</remarks>
internal static class CommandLine
{
    private const int MessageLengthMax = 100_000;

    // Response files are switched off, so an argument that begins with '@' is an ordinary value.
    private static readonly ParserConfiguration Parser = new() { ResponseFileTokenReplacer = null };

    /// <summary>Runs the command that the arguments name.</summary>
    /// <returns>The process's exit status.</returns>
    public static int Run(string[] arguments, CommandContext context)
    {
        // InWindow makes the output wrap at the terminal's width.
        context = context.InWindow();
        try
        {
            var root = BuildRoot(context);
            var parsed = root.Parse(WithHelpOption(root, arguments), Parser);
            RefuseMissingValues(parsed.CommandResult.Command, arguments);
            if (parsed.Errors.Count > 0)
                throw new InputException(ExplainParseError(parsed, arguments, new CommandGuesser(root, Parser, context)));
            RefuseEmptyValues(parsed);
            RefuseUnknownOptions(parsed, context);
            return parsed.Invoke(new InvocationConfiguration
            {
                Output = context.Output,
                Error = context.Error,
                // Switch off the library's own handling of exceptions and Ctrl+C. Both arrive at the catch clauses below.
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            });
        }
        catch (Exception error) when (error is InputException or LabException)
        {
            return Fail(error.Message, ExitStatus.WrongInput);
        }
        catch (OperationCanceledException)
        {
            return Fail("interrupted", ExitStatus.Interrupted);
        }
        catch (GraderException error)
        {
            return Fail(error.Message, ExitStatus.GraderFailed);
        }
        catch (UnauthorizedAccessException error)
        {
            // For example, macOS may not allow the terminal to read the Downloads folder.
            return Fail($"{error.Message.TrimEnd('.')}; allow it, or name another folder", ExitStatus.WrongInput);
        }
        catch (Exception error)
        {
            // Any other exception is unexpected. It is printed with its stack trace, unless the cause is a full disk.
            return Fail(FullDisk.Explain(error) ?? $"the grader failed: {error}", ExitStatus.GraderFailed);
        }

        int Fail(string message, int status)
        {
            // A compiler's message may quote a student's text, so make any control characters safe, and limit the length.
            context.Error.WriteLine($"labs: {PlainText.Lines(message, MessageLengthMax)}");
            return status;
        }
    }

    private static RootCommand BuildRoot(CommandContext context)
    {
        var root = new RootCommand("Grades labs in distributed systems.");
        var audiences = Audience.All(context);
        foreach (var command in Audience.CommandsOf(audiences)) root.Add(command);
        // Replace the default 'labs --help' with an overview that groups the commands by audience, such as students or instructors.
        root.Options.OfType<HelpOption>().Single().Action = new Overview(audiences, () => IsInHandout(context));
        return root;
    }

    // Rewrites 'help grade' to 'grade --help'. A bare 'help', 'help help', and 'help' followed by an option all become '--help'.
    private static string[] WithHelpOption(RootCommand root, string[] arguments)
    {
        if (arguments is not ["help", .. var rest]) return arguments;
        if (rest is [] or ["help" or ['-', ..], ..]) return ["--help"];
        if (root.Subcommands.All(command => command.Name != rest[0])) throw new InputException(ExplainUnknown(root, rest[0]));
        return [rest[0], "--help"];
    }

    // Whether the command runs in a handout, the repository that students get. A handout uses Labs as NuGet packages, whose version
    // VersionIn finds. An instructor's repository may use the packages too, but is the only kind that has Instructor.props.
    private static bool IsInHandout(CommandContext context) => LabCatalog.Find(context).Root is var root
        && CourseLayout.VersionIn(root) is not null && !File.Exists(Path.Combine(root, "Instructor.props"));

    // An unset variable in a script turns '--out $DIR --dry-run' into '--out --dry-run', and the parser would take the second option as the
    // first one's value. This check looks at the raw arguments, because the parse result looks the same for a deliberate '--out=--dry-run'.
    private static void RefuseMissingValues(Command command, string[] arguments)
    {
        var options = command.Options.Concat(command.Parents.OfType<Command>().SelectMany(parent => parent.Options)).ToList();
        foreach (var (word, next) in arguments.TakeWhile(word => word != "--").Zip(arguments.Skip(1)))
        {
            // The next word is '--', or looks like a long option (even a misspelled one), or is a known option or alias.
            bool isOptionNext = next is "--" or ['-', '-', >= 'a' and <= 'z', ..] || OptionCalled(next.Split('=')[0]) is not null;
            // A repeatable option has an array type, and needs a value whatever its arity says.
            if (isOptionNext && OptionCalled(word) is { Arity.MinimumNumberOfValues: > 0 } or { ValueType.IsArray: true })
                throw new InputException($"{word} has no value, because {PlainText.Line(next)} follows it; give it a value or remove it");
        }

        Option? OptionCalled(string name) => options.Find(option => option.Name == name || option.Aliases.Contains(name));
    }

    // An empty value usually comes from an unset variable in a script.
    private static void RefuseEmptyValues(ParseResult parsed)
    {
        foreach (var option in parsed.CommandResult.Children.OfType<OptionResult>())
        {
            if (option.Tokens.Any(token => token.Value.Length == 0))
                throw new InputException($"{option.Option.Name} has an empty value; give it a value or remove it");
        }

        foreach (var argument in parsed.CommandResult.Children.OfType<ArgumentResult>())
        {
            if (argument.Tokens.Any(token => token.Value.Length == 0))
                throw new InputException($"{argument.Argument.Name} is empty; give it a value");
        }
    }

    // The parser hands an unknown option to a positional argument if one is free, where it would be treated as a file name. So reject an
    // argument that begins with '--', unless such a file or folder exists.
    private static void RefuseUnknownOptions(ParseResult parsed, CommandContext context)
    {
        var values = parsed.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens)
            .Select(token => token.Value)
            .Where(value => value.StartsWith("--", StringComparison.Ordinal));
        if (values.FirstOrDefault(value => !Path.Exists(context.PathOf(value))) is { } unknown)
            throw new InputException(ExplainUnknown(parsed.CommandResult.Command, unknown));
    }

    private static string ExplainParseError(ParseResult parsed, string[] arguments, CommandGuesser guesser)
    {
        var command = parsed.CommandResult.Command;
        if (parsed.UnmatchedTokens is [var unknown, ..])
        {
            // The guesser tries to repair the whole line. For example, 'test raft 3A' becomes 'grade raft --part A'.
            return guesser.GuessCommandLine(arguments) is { } guess
                ? $"{DescribeUnknown(command, unknown)}; did you mean this?\n  {guess}"
                : ExplainUnknown(command, unknown);
        }

        if (command is RootCommand && arguments.Length == 0) return Overview.FirstSteps;
        return $"{parsed.Errors[0].Message.TrimEnd('.')}; {SeeHelp(command)}";
    }

    private static string ExplainUnknown(Command command, string unknown) =>
        $"{DescribeUnknown(command, unknown)}; {Hint(command, unknown)}";

    private static string DescribeUnknown(Command command, string word)
    {
        if (word.StartsWith('-')) return $"unknown option '{word}'";
        return command is RootCommand ? $"unknown command '{word}'" : $"unexpected argument '{word}'";
    }

    // Suggests a similar option or command, or else points to the help. FindSynonym maps other tools' words, as in 'test' to 'grade'.
    private static string Hint(Command command, string word)
    {
        string help = SeeHelp(command);
        if (word.StartsWith('-')) return DidYouMean.Hint(word, command.Options.Select(option => option.Name), help);
        if (command is not RootCommand) return help;
        return DidYouMean.Hint(CommandGuesser.FindSynonym(word) ?? word, command.Subcommands.Select(verb => verb.Name), help);
    }

    private static string SeeHelp(Command command) => command is RootCommand ? "see labs --help" : $"see labs {command.Name} --help";
}
