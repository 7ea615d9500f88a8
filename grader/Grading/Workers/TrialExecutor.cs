using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The part of a worker process that answers the grader's requests to run trials.</summary>
/// <remarks>
/// <para>It loads the lab's <i>suite</i>, which is its set of scenarios, and the submission (a <see cref="Subject"/>). Both are loaded on
/// first use and kept for later trials, because loading is slow. A request may bring another build of the submission, or scenarios that the
/// student has written. <see cref="TrialRunner"/> runs the trial itself, as it does for <c>dotnet test</c>.</para>
/// <para>A change must preserve this: the report of an error says whose fault it is.</para>
/// <list type="bullet">
/// <item>A submission that can't be loaded is <c>Rejected</c> as a whole.</item>
/// <item>A submission that lacks something, such as a class, fails only the trials that need it.</item>
/// <item>Any other exception from the runner is an error of the framework or the suite (<c>Broken</c>), and must not cost points.</item>
/// </list>
/// </remarks>
internal sealed class TrialExecutor(WorkerJob job, Lazy<Suite>? suite = null)
{
    private readonly Lazy<Suite> _suite = suite ?? new(() => BuiltSuite.Load(job.Suite));

    // Images are the submission's compiled assemblies. Models names the earlier labs whose code the suite replaces with test doubles.
    private Lazy<Subject> _subject = new(() => Subject.Load(job.Images).WithModels(job.Models));

    // The student's own tests, and the suite that is loaded from them on first use.
    private MyTests? _myTests = job.MyTests;
    private Suite? _mySuite;

    /// <summary>Creates an executor for another build of the submission, which shares this one's loaded suite.</summary>
    public TrialExecutor WithCodeOf(WorkerJob other) => new(other, _suite);

    /// <summary>Switches to the build of the submission, and to the student's own tests, that a request brings, if any.</summary>
    public void Load(TrialRequest request)
    {
        if (request.Images is { } images) _subject = new(() => Subject.Load(images).WithModels(request.Models));
        if (request.MyTests is { } tests) (_myTests, _mySuite) = (tests, null);
    }

    /// <summary>Runs a trial on the current build. If the request may bring a new build, call <see cref="Load"/> first.</summary>
    public TrialReport Answer(TrialRequest request)
    {
        // The meter lets a large trial (a stress test) stop itself before the grader would kill its process at a limit.
        var meter = request.TimeIfLarge is { } time ? new HostMeter(time) : null;
        Subject subject;
        try
        {
            // The suite must be loaded first, because it brings the lab's interfaces. A submission that isn't woven yet is woven now, and
            // without those interfaces its trace would lack the calls of its methods.
            _ = _suite.Value;
            subject = _subject.Value;
        }
        catch (SubjectException error)
        {
            return new TrialReport(Rejected: error.Message);
        }
        catch (Exception error) when (!_suite.IsValueCreated)
        {
            return new TrialReport(Broken: error.ToString());
        }

        try
        {
            var scenario = FindScenario(request.Scenario);
            var options = new TrialOptions
            {
                KeepTrace = request.KeepTrace,
                KeepFields = request.KeepFields,
                HasShortTrace = request.HasShortTrace,
                Probing = request.Probing,
                Schedule = request.Schedule,
                MayCutPlanShort = request.MayCutPlanShort,
                Servers = request.Servers,
                EventLimit = request.EventLimit,
                IsNearHostLimit = meter is null ? null : meter.IsNearLimit,
            };
            return new TrialReport(Result: TrialRunner.Run(scenario, subject, request.Seed, options));
        }
        catch (SubjectException error)
        {
            return new TrialReport(Result: FailAsIncomplete(request.Seed, error));
        }
        catch (Exception error)
        {
            return new TrialReport(Broken: error.ToString());
        }
    }

    private Scenario FindScenario(string name)
    {
        if (_suite.Value.Scenarios.SingleOrDefault(scenario => scenario.Name == name) is { } labScenario) return labScenario;

        // The grader asks for a scenario that the lab lacks only if it has sent the student's own tests.
        _mySuite ??= _myTests!.Load(_suite.Value);
        return _mySuite.Scenarios.Single(scenario => scenario.Name == name);
    }

    // The submission lacks something that the scenario needs, such as a class. That is an ordinary failure, so other scenarios still run.
    private static TrialResult FailAsIncomplete(ulong seed, SubjectException error) =>
        TrialResult.WithoutRun(seed, Failure.Of(FailureKind.Exception, error.Violation, at: TimeSpan.Zero));
}

/// <summary>A worker's answer to a trial request. Exactly one of the three parameters is not null.</summary>
/// <param name="Rejected">The reason why the submission can't run at all.</param>
/// <param name="Broken">An error that is not the submission's fault, such as an exception in the framework or the suite.</param>
internal sealed record TrialReport(TrialResult? Result = null, string? Rejected = null, string? Broken = null)
{
    /// <summary>The protections of the worker's sandbox; null if the worker was killed or died before it could answer.</summary>
    public SandboxFeatures? Sandbox { get; init; }

    /// <summary>Whether the trial has left a thread behind, whose memory or processor time would count against later trials.</summary>
    public bool HasLeftovers { get; init; }

    /// <summary>The wall-clock time for which the worker's JIT compiler has run since the previous answer.</summary>
    public TimeSpan JitTime { get; init; }
}
