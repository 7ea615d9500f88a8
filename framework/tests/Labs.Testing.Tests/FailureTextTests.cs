using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests the text of failures.</summary>
[TestFixture]
internal sealed class FailureTextTests
{
    [Test]
    public void The_text_of_a_failure_is_formatted_only_if_the_check_fails()
    {
        int times = 0;

        Expect.Safety(true, $"the term went back {++times}");
        Assert.That(times, Is.Zero);
        var failure = Assert.Throws<FailureException>(() => Expect.Safety(false, $"term {3:00} has {++times} of {(string?)null}{2} leaders"));

        Assert.That((failure!.Kind, failure.Message), Is.EqualTo((FailureKind.Safety, "term 03 has 1 of 2 leaders")));
    }

    [TestCase("/anywhere/labs/toy/tests/Watch.cs")]
    [TestCase(@"..\labs\labs\toy\tests\Shared\Watch.cs")]
    public void A_failure_names_the_handout_of_the_lab_whose_suite_found_it(string source) =>
        Assert.That(HandoutLinks.LabOf(source), Is.EqualTo("toy"));
}
