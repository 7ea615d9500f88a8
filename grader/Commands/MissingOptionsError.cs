using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Builds the error message with which <c>labs batch</c> refuses to grade while options that affect the scores are
/// missing.</summary>
/// <remarks>
/// <para>The message lists the problems, and ends with the user's command, completed and ready to paste. Each problem (a
/// <see cref="MissingOption"/>) offers one or more <i>answers</i>: sets of options that would resolve it.</para>
/// <para>If there are several, such as <c>--teams yes</c> and <c>--teams no</c>, the message has one command per answer, so that the
/// instructor can't paste a default without looking. Only the first such problem is spelled out, because there would be too many
/// combinations. All other problems get their first answer.</para>
/// <para>The results folder remembers the last run's options, and <c>--forget NAME</c> switches one off. The name of a
/// <see cref="StoredOption"/> has no leading dashes, but that of a parsed option does.</para>
/// </remarks>
/// <param name="typed">The command line as the user typed it, without the options that the results folder remembers.</param>
/// <param name="rosterColumns">The current values of <c>--roster-column</c>, including remembered ones.</param>
internal sealed class MissingOptionsError(ParseResult typed, IEnumerable<string> rosterColumns)
{
    /// <summary>Creates the error that lists the problems and suggests commands. There must be at least one problem.</summary>
    public InputException Create(IReadOnlyList<MissingOption> missing)
    {
        var choice = missing.FirstOrDefault(one => one.Answers.Count > 1, missing[0]);
        var commands = choice.Answers.Select(answer =>
            CommandWith([.. missing.SelectMany(one => one == choice ? answer : one.Answers[0])]));
        string[] lines =
        [
            "nothing was graded, because the scores depend on things that only you can state:",
            .. missing.Select(one => $"  - {PlainText.Line(one.Problem, most: int.MaxValue)}"),
            choice.Answers.Count > 1
                ? $"Choose the command with the right --{choice.Answers[0][0].Name}, check the other options at its end, and run it:"
                : "Check the options at the end of this command, and run it:",
            .. commands.Select(command => $"  {command}"),
        ];
        return new InputException(string.Join('\n', lines));
    }

    // PlainText.Line escapes line breaks and other unsafe characters. int.MaxValue keeps it from shortening the text.
    private static string Quote(string word) => ShellWord.Quote(PlainText.Line(word, most: int.MaxValue));

    // A value that begins with a dash would be parsed as another option if it followed a space, so such a value is attached with '='.
    private static string Write(string option, string value) =>
        value.StartsWith('-') ? Quote($"{option}={value}") : $"{option} {Quote(value)}";

    // Formats a typed option again: once for each of its values, or as its bare name if it is a flag.
    private static IEnumerable<string> WordsOf(OptionResult given) =>
        given.Tokens.Select(token => Write(given.Option.Name, token.Value)).DefaultIfEmpty(given.Option.Name);

    // Rebuilds the typed command with the answers at its end. A typed option is left out if an answer replaces it or switches it off.
    private string CommandWith(StoredOption[] answers)
    {
        // One answer may set an option that another switches off, as with '--forget deadline'. Switching off wins.
        string[] forgotten = [.. answers.Where(answer => answer.Name == MissingOption.Forget).Select(answer => answer.Value)];
        var added = answers.Where(answer => !forgotten.Contains(answer.Name)).Distinct().ToList();
        // Giving --roster-column replaces all of its earlier values, so repeat those in front of the new ones.
        if (added.FindIndex(answer => answer.Name == MissingOption.RosterColumn) is >= 0 and var first)
            added.InsertRange(first, rosterColumns.Select(value => new StoredOption(MissingOption.RosterColumn, value, Path: null)));

        // The values of --forget add up, so a typed --forget is never replaced.
        var replaced = added.Select(answer => answer.Name).Except([MissingOption.Forget]).Concat(forgotten).ToList();
        var given = typed.CommandResult.Children.ToList();
        var arguments = given.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens).Select(token => Quote(token.Value));
        // An Implicit option is a default that the parser has filled in, and was not typed.
        var kept = given.OfType<OptionResult>().Where(option => !option.Implicit && !replaced.Contains(option.Option.Name.TrimStart('-')));
        var answered = added.Select(answer => Write($"--{answer.Name}", answer.Value));
        return string.Join(' ', ["labs", typed.CommandResult.Command.Name, .. arguments, .. kept.SelectMany(WordsOf), .. answered]);
    }
}
