using System.CommandLine;
using System.CommandLine.Parsing;
using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Writes the message about <see cref="MissingOptions"/>, which ends with the typed command and its missing options.</summary>
/// <remarks>If there is a real choice, such as that of an assignment, the message has one command for each answer, so that the instructor
/// can't paste a default without looking. Only the first such choice is spelled out, because the combinations would be too many.</remarks>
/// <param name="typed">The command line as the user typed it.</param>
/// <param name="rosterColumns">The values of <c>--roster-column</c>, including remembered ones, which any new value would replace.</param>
internal sealed class AnsweredCommand(ParseResult typed, IEnumerable<string> rosterColumns)
{
    /// <summary>Makes the error that tells all that is missing.</summary>
    public InputException Refusal(IReadOnlyList<MissingOption> missing)
    {
        var choice = missing.FirstOrDefault(one => one.Answers.Count > 1, missing[0]);
        var commands = choice.Answers.Select(answer => With([.. missing.SelectMany(one => one == choice ? answer : one.Answers[0])]));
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

    private static string Quote(string word) => ShellWord.Quote(PlainText.Line(word, most: int.MaxValue));

    // After a space, a value that begins with a dash would be taken for an option.
    private static string Write(string option, string value) =>
        value.StartsWith('-') ? Quote($"{option}={value}") : $"{option} {Quote(value)}";

    private static IEnumerable<string> WordsOf(OptionResult given) =>
        given.Tokens.Select(token => Write(given.Option.Name, token.Value)).DefaultIfEmpty(given.Option.Name);

    private string With(StoredOption[] answers)
    {
        string[] forgotten = [.. answers.Where(answer => answer.Name == MissingOption.Forget).Select(answer => answer.Value)];
        var added = answers.Where(answer => !forgotten.Contains(answer.Name)).Distinct().ToList();
        if (added.FindIndex(answer => answer.Name == MissingOption.RosterColumn) is >= 0 and var first)
            added.InsertRange(first, rosterColumns.Select(value => new StoredOption(MissingOption.RosterColumn, value, Path: null)));

        var replaced = added.Select(answer => answer.Name).Except([MissingOption.Forget]).Concat(forgotten).ToList();
        var given = typed.CommandResult.Children.ToList();
        var arguments = given.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens).Select(token => Quote(token.Value));
        var kept = given.OfType<OptionResult>().Where(option => !option.Implicit && !replaced.Contains(option.Option.Name.TrimStart('-')));
        var answered = added.Select(answer => Write($"--{answer.Name}", answer.Value));
        return string.Join(' ', ["labs", typed.CommandResult.Command.Name, .. arguments, .. kept.SelectMany(WordsOf), .. answered]);
    }
}
