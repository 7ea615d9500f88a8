using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Finds the scenario for a command that runs a single trial, and loads the code to run it on.</summary>
/// <remarks>The scenario is usually in the lab's suite, but may be a test that the student has written. Those tests are compiled only if
/// the suite lacks the name, so that an error in them doesn't affect the lab's scenarios. <see cref="LoadSubmission"/> includes them only
/// if <see cref="Find"/> has needed them, so call <see cref="Find"/> first.</remarks>
internal sealed class ScenarioLoader(LabCatalog catalog, BuiltSuite suite, CancellationToken cancel)
{
    private MyTestsBuild? _ownTests;

    public string Lab => suite.Suite.Lab.Name;

    /// <summary>Finds a scenario by its current or a former name.</summary>
    /// <exception cref="InputException">The name is unknown, or is that of a <i>plan</i> among the student's tests: a file with the steps
    /// of one trial, which must be given with <c>--plan</c>.</exception>
    public Scenario Find(string name)
    {
        if (ScenarioChoice.TryFind(suite.Suite, name) is { } ofLab) return ofLab;
        // Search both sets, so that the error for a misspelled name can suggest a name from either.
        var all = suite.Suite with { Scenarios = [.. suite.Suite.Scenarios, .. LoadOwnTests(name).Suite.Scenarios] };
        var found = ScenarioChoice.Find(all, name);
        return found.Plan is null ? found : throw new InputException($"{name} is a plan; write --plan {ShellWord.Quote(found.Plan.Path)}");
    }

    /// <summary>Reads and compiles a submission, and adds the student's own tests if they have been loaded.</summary>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule.</exception>
    public LoadedSubmission LoadSubmission(SubmissionChoice choice)
    {
        var submission = LoadedSubmission.Load(suite, choice, cancel);
        return _ownTests?.AddTo(submission) ?? submission;
    }

    private MyTestsBuild LoadOwnTests(string wantedScenario)
    {
        try
        {
            // The student's tests are in this repository, so the compiler is set up for the default submission.
            using var compiler = CompilerClient.For(new SubmissionChoice(catalog, Given: null, WithReference: []));
            return _ownTests ??= MyTestsBuild.Load(compiler, catalog, suite, cancel);
        }
        catch (InputException error)
        {
            throw new InputException($"{Lab} has no scenario '{wantedScenario}', and your own tests can't be loaded:\n{error.Message}");
        }
    }
}
