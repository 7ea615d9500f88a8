using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Questions;

/// <summary>A debugging exercise: one line is changed in a copy of the student's code, and the student must work out from a failing run
/// which line it was.</summary>
/// <remarks>
/// <para><see cref="Plant"/> tries random one-line changes until it finds a suitable bug, and <see cref="Play"/> takes the student's
/// guesses. A bug is suitable if it shows only after a fault, such as a crash. A lab is solved in consecutive <i>parts</i>, and the bug
/// must also stay hidden in the parts before those that the student has chosen to practise.</para>
/// <para>The same code, seed and avoided lines must lead to the same bug. One random generator makes all choices, so the order of its uses
/// matters. The copy exists only in memory. The failing run must be shown without source lines, which could give the answer away.</para>
/// </remarks>
/// <param name="Failing">A traced run in which the changed code breaks a rule of the lab, shrunk to the steps and faults that the failure
/// needs.</param>
/// <param name="Original">The same run with the unchanged code, which passes.</param>
/// <param name="Files">The paths of the student's files for this lab, any of which may be named in a guess.</param>
internal sealed record Hunt(CodeChange Change, QuizRun Failing, QuizRun Original, IReadOnlyList<string> Files)
{
    // Each change must be compiled and run, so this limits how long the student waits.
    private const int ChangesMax = 80;

    // A safety violation gives the student more to go on than a run that merely stalls. So at first, for this many changes, only safety
    // violations are accepted. Other bugs are kept as candidates, in case no such violation turns up.
    private const int SafetyOnlyChanges = 8;

    /// <summary>Looks for a suitable bug.</summary>
    /// <param name="runner">Runs trials in a sandbox. Its <c>Code.Job</c> is the student's unchanged code, compiled.</param>
    /// <param name="scenarios">The scenarios of the lab's chosen parts. Searches (randomized scenarios) are preferred.</param>
    /// <param name="avoided">The <see cref="CodeChange.Fingerprint"/> of each line to leave alone, because a recent hunt changed
    /// it.</param>
    /// <returns>Null if no suitable bug was found.</returns>
    /// <exception cref="InputException">The code passes no scenario.</exception>
    public static Hunt? Plant(QuizTrialRunner runner, IReadOnlyList<Scenario> scenarios, ulong seed, IReadOnlyList<string> avoided)
    {
        var random = new DeterministicRandom(seed);
        var passed = PassedScenarios(runner, scenarios, random);
        var filter = new BugFilter(runner, scenarios, random);
        List<Bug> candidates = [];
        // Try is lazy. For each change, it compiles a copy and runs trials. It yields the bug, or null if no usable failure was found.
        var tries = new BugSearch(runner, passed, random).Try(change => !avoided.Contains(change.Fingerprint)).Take(ChangesMax);
        foreach (var (triedCount, found) in tries.Index())
        {
            // The cheap checks come first, with one replay each. FailsAtOnce means that the run fails even with all its steps removed.
            if (found is not null && !filter.FailsAtOnce(found) && filter.NeedsFault(found)) candidates.Add(found);
            var bug = triedCount < SafetyOnlyChanges ? candidates.Find(ViolatesSafety) : candidates.FirstOrDefault();
            if (bug is null) continue;
            candidates.Remove(bug);
            if (Prepare(runner, filter, bug) is { } hunt) return hunt;
        }

        // No changes are left to try, so fall back on the remaining candidates.
        return candidates.Select(bug => Prepare(runner, filter, bug)).FirstOrDefault(hunt => hunt is not null);

        static bool ViolatesSafety(Bug bug) => bug.Failing.Result.Run.Failure!.Kind == FailureKind.Safety;
    }

    /// <summary>Writes an HTML page with the diagram of the failing run, leaving out all source lines.</summary>
    public void WriteDiagram(Stream stream) =>
        new RunPage($"Bug hunt: {Failing.Scenario.Title}", Failing.Result.WithoutCode()).Write(stream);

    /// <summary>Asks for the changed line until the student names it, gives up, or the input ends. A wrong guess earns a hint.</summary>
    /// <returns>Whether the student found the line; null if the input ended first.</returns>
    public bool? Play(Dialogue dialogue)
    {
        string[] differenceHints = [.. DifferenceHints()];
        string[] hints = [.. differenceHints, .. LocationHints()];
        int hintsGiven = 0;
        dialogue.Say("Name the line, as in File.cs:12. Or write 'hint', or 'give up'.");
        while (dialogue.Ask("Which line was changed?") is { } answer)
        {
            if (answer.ToUpperInvariant() is "GIVE UP" or "QUIT" or "EXIT") return Reveal(dialogue, isFound: false);
            if (answer.ToUpperInvariant() is not ("HINT" or "?"))
            {
                // The first location hint names the file. From then on, a bare line number is enough.
                bool knowsFile = hintsGiven > differenceHints.Length;
                var guess = LineGuess.Read(answer, Files, knowsFile ? Change.Path : null);
                if (guess.Path == Change.Path && guess.Line == Change.Line) return Reveal(dialogue, isFound: true);
                dialogue.Say(guess.ErrorMessage ?? "That line is unchanged.");
                if (guess.ErrorMessage is not null) continue;
            }

            dialogue.Say($"Hint: {hints[Math.Min(hintsGiven++, hints.Length - 1)]}");
        }

        return null;
    }

    // Returns the randomized scenarios that the unchanged code passes in one trial each. If there are none, returns the other scenarios
    // that it passes.
    private static List<Scenario> PassedScenarios(QuizTrialRunner runner, IReadOnlyList<Scenario> scenarios, DeterministicRandom random)
    {
        var searches = scenarios.Where(scenario => scenario.IsSearch && Passes(scenario)).ToList();
        if (searches.Count > 0) return searches;
        var others = scenarios.Where(scenario => !scenario.IsSearch && Passes(scenario)).ToList();
        if (others.Count > 0) return others;
        throw new InputException($"a hunt needs working code, but yours passes no scenario yet; see '{ShellWord.Launcher} grade {runner.Code.Suite.Suite.Lab.Name}'");

        bool Passes(Scenario scenario) => runner.RunNewTrial(runner.Code.Job, scenario, (ulong)random.NextInt64()).Passes;
    }

    // Runs the costly checks and shrinks the failing run. Returns null if the bug doesn't suit a hunt after all.
    private static Hunt? Prepare(QuizTrialRunner runner, BugFilter filter, Bug bug)
    {
        // Reset the runner's time limits, which earlier changes may have used up by hanging.
        runner.ResetLimits();
        // Unlike the cheap checks, these run new trials, of the chosen parts and of the earlier ones.
        if (!filter.PassesWithoutFaults(bug) || !filter.PassesEarlierParts(bug)) return null;
        var failing = runner.Shrink(bug.Job, bug.Failing);
        var original = runner.Replay(runner.Code.Job, failing, keepTrace: true);
        // Shrinking produced a different run, so check again that it fails and needs a fault.
        return failing.BreaksRule && original.Passes && filter.NeedsFault(bug with { Failing = failing })
            ? new Hunt(bug.Change!, failing, original, [.. runner.Code.LabIndex.Trees.Select(tree => tree.FilePath)])
            : null;
    }

    // At most one hint: the first event at which the changed code visibly behaves differently from the student's.
    private IEnumerable<string> DifferenceHints() => Divergence.Between(Original, Failing) is { } first
        ? [$"This is the first difference from your own code. {first.Describe(new RunDescriber(Failing))}"]
        : [];

    // Narrows the location down: first the file, then the member, then a few lines.
    private IEnumerable<string> LocationHints()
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
        // The block is aligned (1 to 5, 6 to 10, ...), so it doesn't tell which of its lines was changed.
        int from = (Change.Line - 1) / 5 * 5;
        yield return $"It is in one of the lines {from + 1} to {from + 5}.";
    }

    private bool Reveal(Dialogue dialogue, bool isFound)
    {
        dialogue.Say($"{(isFound ? "Right. " : "")}The change was in {Change.Place}:\n  - {Change.Before}");
        dialogue.Say(Change.After.Length == 0 ? "  The line was removed." : $"  + {Change.After}");
        if (Divergence.Between(Original, Failing) is { } first) dialogue.Say(first.Describe(new RunDescriber(Failing)));
        var violation = Failing.Result.Run.Failure!.Violation;
        // Demand is the README's sentence for the rule, if known. Text says what was observed.
        dialogue.Say($"The rule that it broke: {PlainText.Line(violation.Demand ?? violation.Text, most: 1000)}");
        return isFound;
    }
}
