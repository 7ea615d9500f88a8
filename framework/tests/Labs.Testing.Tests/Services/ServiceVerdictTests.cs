using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests what the final reads of a declared service find, and who is blamed for an exception or a wait.</summary>
public sealed class ServiceVerdictTests
{
    private static readonly Suite Table = Submissions.LoadSuite(
        File.ReadAllText(Path.Combine(Submissions.Root, "framework/tests/Labs.Testing.Tests/Services/Table.cs.txt")),
        ["Sound_data", "Lost_link", "Lost_entry", "Lab_throws", "Task_fails", "Submission_throws", "Wrong_wait", "Undecided_wait"]);

    private static readonly Subject Forgetful = Submissions.Load(Submissions.Compile("""
        public sealed class Toy() : System.Collections.Generic.List<int>([1]), Labs.Toy.IToy
        {
            public int Private = 7;

            public string Ask(string text) => text == "throw" ? text[10..] : text.Replace("lost", "");
        }
        """));

    [Test]
    public void A_students_own_class_and_a_stated_equality_give_right_answers()
    {
        var run = TrialRunner.Run(Table.Find("Sound_data")!, Forgetful, seed: 1).Run;

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
    }

    [Test]
    public void A_staged_scenario_counts_as_changed_since_its_final_reads_have() =>
        Assert.That(Table.Find("Sound_data")!.DrawnSince, Is.EqualTo("1.5.0"));

    [TestCase("Lost_link", """linked("lost", "a") and got false""")]
    [TestCase("Lost_entry", "at(2) and got \"\"")]
    [TestCase("Task_fails", "client/0 threw TimeoutException")]
    [TestCase("Submission_throws", "client/0 threw ArgumentOutOfRangeException")]
    [TestCase("Wrong_wait", "client 1 calls hang")]
    public void A_fault_of_the_submission_fails_the_trial(string scenario, string reason) =>
        Assert.That(TrialRunner.Run(Table.Find(scenario)!, Forgetful, seed: 1).Run.Failure?.Reason, Does.Contain(reason));

    [TestCase("Lab_throws", "FormatException")]
    [TestCase("Undecided_wait", "could not decide whether the contract lets it wait")]
    public void A_fault_of_the_lab_leaves_the_trial_unchecked(string scenario, string reason)
    {
        var run = TrialRunner.Run(Table.Find(scenario)!, Forgetful, seed: 1).Run;

        Assert.That(run.Failure?.Reason, Is.Null);
        Assert.That(run.Inconclusive, Does.Contain(reason));
    }
}
