using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Shrinking;

/// <summary>Checks that two failures are equal if they have the same kind and violate the same rule.</summary>
public sealed class FailureMarkTests
{
    [TestCase("server 1 voted twice; see labs/raft/README.md#votes", "server 2 voted for all; see labs/raft/README.md#votes", true)]
    [TestCase("server 1 voted twice; see labs/raft/README.md#votes", "server 1 voted twice; see labs/raft/README.md#terms", false)]
    [TestCase("raft/1 threw NullReferenceException: x", "raft/4 threw NullReferenceException: x", true)]
    [TestCase("raft/1 threw NullReferenceException: x", "raft/1 threw KeyNotFoundException: x", false)]
    [TestCase("index 12 is \"c1\" and not 'c2'", "index 3 is \"other\" and not ''", true)]
    [TestCase("Index 3 was outside of [1, 2]", "Index -1 was outside of [0, 1, 2]", true)]
    [TestCase("the clerk's 'x' can't be 'y'", "the clerk's 'a' can't be 'b c'", true)]
    [TestCase("a client's key is lost", "a server's key is lost", false)]
    [TestCase("timed out after 5 s, waiting for a leader", "timed out after 10.5 s, waiting for a leader", true)]
    [TestCase("timed out after 5 s, waiting for a leader", "timed out after 5 s, waiting for agreement", false)]
    public void Failures_are_compared_by_their_handout_section_or_else_by_their_words(string one, string other, bool isSame) =>
        Assert.That(Mark(one) == Mark(other), Is.EqualTo(isSame));

    [Test]
    public void Failures_of_different_kinds_are_different() =>
        Assert.That(FailureSignature.Of(new Failure(FailureKind.Liveness, "same", TimeSpan.Zero)), Is.Not.EqualTo(Mark("same")));

    private static FailureSignature Mark(string reason) => FailureSignature.Of(new Failure(FailureKind.Safety, reason, TimeSpan.Zero));
}
