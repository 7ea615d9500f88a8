using System.CommandLine;
using System.Globalization;
using Labs.Grader.Commands;
using Labs.Grader.Processes;
using Labs.Reporting;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch says what the sandbox lacks on the system that runs it.</summary>
public sealed class SandboxWarningTests
{
    [TestCase((int)(SandboxFeatures.Memory | SandboxFeatures.Environment), "session, files, programs, tcp, signals, sockets, reads")]
    [TestCase((int)(ProcessSandbox.Expected & ~SandboxFeatures.Signals), "signals")]
    [TestCase((int)ProcessSandbox.Expected, null)]
    public void Each_missing_part_is_named(int offered, string? missing)
    {
        using var ana = new OneStudent();
        using var output = new StringWriter(CultureInfo.InvariantCulture);
        ana.Download(("ana/Server.cs", 1));
        var context = CommandHost.Silent() with
        {
            Output = output,
            Folder = ana.Folder.Path,
            Variable = name => name == "LABS_ROOT" ? Releases.Root : null,
        };
        var batch = new BatchCommand(context)
        {
            GraderFor = request => new MadeUpGrader(request, []),
            ProbeSandbox = () => (SandboxFeatures)offered,
        };

        new RootCommand { batch.Make() }.Parse(["batch", Term.Lab, "class", "--out", "out", "--part", "A", "--trials", "1"]).Invoke();

        Assert.That($"{output}", Does.Contain("Grading 1 submission"));
        Assert.That($"{output}", missing is null ? Does.Not.Contain("sandbox") : Does.Contain($"lacks parts of the sandbox: {missing}."));
    }
}
