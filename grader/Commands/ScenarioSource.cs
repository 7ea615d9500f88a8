using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Finds the scenario of a single trial in the lab's suite, or else in the student's own tests.</summary>
/// <remarks>The student's tests are compiled only if the suite lacks the name, so an error in them doesn't affect the lab's
/// scenarios.</remarks>
internal sealed class ScenarioSource(LabCatalog catalog, BuiltSuite suite, CancellationToken cancel)
{
    private MyTestsBuild? _ownTests;

    public string Lab => suite.Suite.Lab.Name;

    /// <summary>Finds a scenario by its name, or by one that it had before.</summary>
    /// <exception cref="InputException">The name is unknown, or belongs to one of the student's own plans.</exception>
    public Scenario Find(string name)
    {
        if (ScenarioChoice.TryFind(suite.Suite, name) is { } ofLab) return ofLab;
        var all = suite.Suite with { Scenarios = [.. suite.Suite.Scenarios, .. LoadOwnTests(name).Suite.Scenarios] };
        var found = ScenarioChoice.Find(all, name);
        return found.Plan is null ? found : throw new InputException($"{name} is a plan; write --plan {ShellWord.Quote(found.Plan.Path)}");
    }

    /// <summary>Reads and compiles a submission, for the scenarios that were found.</summary>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule.</exception>
    public LoadedSubmission Load(SubmissionChoice choice)
    {
        var submission = LoadedSubmission.Load(suite, choice, cancel);
        return _ownTests?.AddTo(submission) ?? submission;
    }

    private MyTestsBuild LoadOwnTests(string name)
    {
        try
        {
            using var compiler = CompilerClient.For(new SubmissionChoice(catalog, null, []));
            return _ownTests ??= MyTestsBuild.Load(compiler, catalog, suite, cancel);
        }
        catch (InputException error)
        {
            throw new InputException($"{Lab} has no scenario '{name}', and your own tests can't be loaded:\n{error.Message}");
        }
    }
}
