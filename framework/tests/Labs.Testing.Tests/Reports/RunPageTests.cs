using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that text from a submission is only data in the picture of its run.</summary>
public sealed class RunPageTests
{
    private const string Hostile = "</script><img src=x onerror=alert(1)><script>alert(2)</script>";

    [Test]
    public void Text_from_a_submission_never_becomes_markup()
    {
        var failure = new Failure(FailureKind.Safety, Hostile, TimeSpan.Zero, Hostile);
        var events = new[] { new TraceEvent(TimeSpan.Zero, "n/0", "log", Hostile) { Id = 1 } };
        var result = new TrialResult(1, Verdict.Failed, new RunResult(failure, null, TimeSpan.Zero, 0, 1, 0, 0, [], events), Hostile);

        string page = CheckedPicture.HtmlOf(new RunPage(Hostile, result) { Replays = [Hostile] });

        Assert.That(page, Does.Not.Contain("<img"));
        Assert.That(page, Does.Contain("&lt;img"));
        Assert.That(page, Does.Contain("default-src 'none'"));
    }
}
