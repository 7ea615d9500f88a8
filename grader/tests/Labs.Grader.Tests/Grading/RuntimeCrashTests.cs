using Labs.Grader.Processes;

namespace Labs.Grader.Tests;

/// <summary>Checks that a crash of the .NET runtime costs no points.</summary>
public sealed class RuntimeCrashTests
{
    // The runtime ends the process with this function when it finds an error in itself.
    private const string Abort = "[System.Runtime.InteropServices.DllImport(\"libc\", EntryPoint = \"abort\")] static extern void Abort();";

    [TestCase(139, "", true)]
    [TestCase(134, "Fatal error.\nInternal CLR error. (0x80131506)", true)]
    [TestCase(-1073740286, "Fatal error. Internal CLR error. (0x80131506)", true)]
    [TestCase(134, "Stack overflow.\nRepeated 52301 times:", false)]
    [TestCase(-1073741571, "Stack overflow.", false)]
    [TestCase(134, "Unhandled exception. System.FormatException", false)]
    [TestCase(ChildExit.Memory, "", false)]
    [TestCase(ChildExit.Killed, "", true)]
    [TestCase(ChildExit.Terminated, "", true)]
    [TestCase(ChildExit.Failed, "System.IO.FileLoadException", true)]
    [TestCase(128 + 24, "", true)]
    [TestCase(1, "", true)]
    [TestCase(0, "", false)]
    public void A_death_is_the_machines_fault_unless_the_code_has_caused_it(int status, string output, bool isOfMachine)
    {
        var death = new ChildDeath(status, output);

        Assert.That((death.IsSubmissionFault, (death with { HasStarted = false }).IsSubmissionFault), Is.EqualTo((!isOfMachine, false)));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void Trials_pass_although_each_worker_crashes_after_a_while()
    {
        using var submission = EchoSubmission.Saying("if (++_calls == 10) Abort(); return text;", $"static int _calls; {Abort}");

        var result = submission.RunUnverified(trials: 20, seed: 1);

        Assert.That((result.Passed, result.Score), Is.EqualTo((20, result.Points)));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void A_runtime_that_keeps_crashing_gives_no_grade_and_its_message_is_shown()
    {
        using var submission = EchoSubmission.Saying(
            "Console.OpenStandardError().Write(\"Internal CLR error.\"u8); Abort(); return text;", Abort);

        var error = Assert.Throws<GraderException>(() => submission.RunUnverified(trials: 1, seed: 1));

        Assert.That(
            error.Message,
            Does.StartWith("there is no grade after 3 tries").And.Contain("crash of the .NET runtime (exit status 134)")
                .And.EndWith("It printed:\nInternal CLR error."));
    }
}
