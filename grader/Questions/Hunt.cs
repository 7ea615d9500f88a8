using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Questions;

/// <summary>A bug that was planted in a copy of a student's code, for the student to find. The copy exists only in memory.</summary>
/// <param name="Failing">A shrunk, traced run in which it breaks a rule.</param>
/// <param name="Original">The same run of the unchanged code, which passes.</param>
/// <param name="Files">The paths of the files that may have the bug.</param>
internal sealed record Hunt(CodeChange Change, Run Failing, Run Original, IReadOnlyList<string> Files)
{
    private const int ChangesMax = 80;

    // A broken rule of safety shows more than a run that stands still, so it is worth this many changes.
    private const int ChangesForSafety = 8;

    /// <summary>Plants a bug that needs a fault, and that the earlier parts don't notice.</summary>
    /// <param name="scenarios">The scenarios of the chosen parts. Searches are preferred.</param>
    /// <param name="avoided">The fingerprints of the lines that must stay as they are.</param>
    /// <returns>Null if no such bug was found.</returns>
    /// <exception cref="InputException">The code passes no scenario.</exception>
    public static Hunt? Plant(Runner runner, IReadOnlyList<Scenario> scenarios, ulong seed, IReadOnlyList<string> avoided)
    {
        var random = new DeterministicRandom(seed);
        var passed = PassedScenarios(runner, scenarios, random);
        var filter = new BugFilter(runner, scenarios, random);
        List<Bug> waiting = [];
        var tries = new BugSearch(runner, passed, random).Try(change => !avoided.Contains(change.Fingerprint)).Take(ChangesMax);
        foreach (var (tried, found) in tries.Index())
        {
            if (found is not null && !filter.FailsAtOnce(found) && filter.NeedsFault(found)) waiting.Add(found);
            // Early on, only a bug of safety is taken. The others wait, in case none turns up.
            var bug = tried < ChangesForSafety ? waiting.Find(IsUnsafe) : waiting.FirstOrDefault();
            if (bug is null) continue;
            waiting.Remove(bug);
            if (Prepare(runner, filter, bug) is { } hunt) return hunt;
        }

        return waiting.Select(bug => Prepare(runner, filter, bug)).FirstOrDefault(hunt => hunt is not null);

        static bool IsUnsafe(Bug bug) => bug.Failing.Result.Run.Failure!.Kind == FailureKind.Safety;
    }

    /// <summary>Writes the picture of the run, without any line of code.</summary>
    public void Draw(Stream stream) => new RunPage($"Bug hunt: {Failing.Scenario.Title}", Failing.Result.WithoutCode()).Write(stream);

    /// <summary>Asks for the line until the student names it, gives up, or the input ends.</summary>
    /// <returns>Whether the student found it; null if the input ended first.</returns>
    public bool? Play(Dialogue dialogue)
    {
        string[] differenceHints = [.. DifferenceHints()];
        string[] hints = [.. differenceHints, .. PlaceHints()];
        int given = 0;
        dialogue.Say("Name the line, as in File.cs:12. Or write 'hint', or 'give up'.");
        while (dialogue.Ask("Which line was changed?") is { } answer)
        {
            if (answer.ToUpperInvariant() is "GIVE UP" or "QUIT" or "EXIT") return Reveal(dialogue, isFound: false);
            if (answer.ToUpperInvariant() is not ("HINT" or "?"))
            {
                bool knowsFile = given > differenceHints.Length;
                var guess = LineGuess.Read(answer, Files, knowsFile ? Change.Path : null);
                if (guess.Path == Change.Path && guess.Line == Change.Line) return Reveal(dialogue, isFound: true);
                dialogue.Say(guess.Problem ?? "That line is unchanged.");
                if (guess.Problem is not null) continue;
            }

            dialogue.Say($"Hint: {hints[Math.Min(given++, hints.Length - 1)]}");
        }

        return null;
    }

    // Returns the searches that the code passes in one trial. The other scenarios run only if it passes no search.
    private static List<Scenario> PassedScenarios(Runner runner, IReadOnlyList<Scenario> scenarios, DeterministicRandom random)
    {
        var searches = scenarios.Where(scenario => scenario.IsSearch && Passes(scenario)).ToList();
        if (searches.Count > 0) return searches;
        var others = scenarios.Where(scenario => !scenario.IsSearch && Passes(scenario)).ToList();
        if (others.Count > 0) return others;
        throw new InputException($"a hunt needs working code, but yours passes no scenario yet; see '{ShellWord.Launcher} grade {runner.Code.Suite.Suite.Lab.Name}'");

        bool Passes(Scenario scenario) => runner.Draw(runner.Code.Job, scenario, (ulong)random.NextInt64()).Passes;
    }

    // Runs the costly checks, and shrinks the run; returns null if the bug doesn't suit a hunt after all.
    private static Hunt? Prepare(Runner runner, BugFilter filter, Bug bug)
    {
        runner.Renew();
        if (!filter.PassesWithoutFaults(bug) || !filter.PassesEarlierParts(bug)) return null;
        var failing = runner.Shrink(bug.Job, bug.Failing);
        var original = runner.Repeat(runner.Code.Job, failing, keepTrace: true);
        return failing.BreaksRule && original.Passes && filter.NeedsFault(bug with { Failing = failing })
            ? new Hunt(bug.Change!, failing, original, [.. runner.Code.Own.Trees.Select(tree => tree.FilePath)])
            : null;
    }

    private IEnumerable<string> DifferenceHints() => Divergence.Between(Original, Failing) is { } first
        ? [$"This is the first difference from your own code. {first.Tell(new Wording(Failing))}"]
        : [];

    // They name the file, then the member, and then a few lines.
    private IEnumerable<string> PlaceHints()
    {
        var member = CodeLines.Of(Change.Member, Change.Line);
        yield return $"The change is in {PlainText.Line(Change.Path)}.";
        yield return PlainText.Line(Change.Member switch
        {
            MethodDeclarationSyntax method => $"It is in the method {method.Identifier.Text}.",
            PropertyDeclarationSyntax property => $"It is in the property {property.Identifier.Text}.",
            ConstructorDeclarationSyntax => "It is in a constructor.",
            _ => $"It is between the lines {member.First} and {member.Last}.",
        });
        int from = (Change.Line - 1) / 5 * 5;
        yield return $"It is in one of the lines {from + 1} to {from + 5}.";
    }

    private bool Reveal(Dialogue dialogue, bool isFound)
    {
        dialogue.Say($"{(isFound ? "Right. " : "")}The change was in {Change.Place}:\n  - {Change.Before}");
        dialogue.Say(Change.After.Length == 0 ? "  The line was removed." : $"  + {Change.After}");
        if (Divergence.Between(Original, Failing) is { } first) dialogue.Say(first.Tell(new Wording(Failing)));
        var broken = Failing.Result.Run.Failure!.Violation;
        dialogue.Say($"The rule that it broke: {PlainText.Line(broken.Demand ?? broken.Text, most: 1000)}");
        return isFound;
    }
}
