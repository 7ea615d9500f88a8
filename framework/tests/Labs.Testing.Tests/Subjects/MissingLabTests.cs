using Labs.Framework;
using Labs.Testing.Tests.States;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Subjects;

/// <summary>Checks that a failure for lack of a handler names the lab that declares the request, unless that is the tested lab.</summary>
public sealed class MissingLabTests
{
    private const string Source = """
        public sealed record Ping : IRequest<Pong>;
        public sealed record Pong;

        public sealed class Toy(INode node) : IToy
        {
            public string Ask(string question) => $"{node.Others[0].CallAsync(new Ping()).IsCompleted}";
        }
        """;

    [Test]
    public void A_missing_handler_names_only_a_lower_lab()
    {
        var toy = FieldLab.Compile(Source) with { Lab = "toy" };
        var above = Submissions.Compile("Labs.Above", OptimizationLevel.Debug, ["public sealed class Above;"]);

        Assert.That(MissingLabOf([above, toy]), Is.EqualTo("toy"));
        Assert.That(MissingLabOf([toy]), Is.Null);
    }

    private static string? MissingLabOf(SubmissionAssembly[] images)
    {
        var failure = FieldLab.Run(Subject.Load(images), async trial =>
        {
            var server = trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node))[0];
            await server.InvokeAsync((IToy toy) => toy.Ask(""));
            await trial.World.Tester.Delay(1.Seconds());
        }).Run.Failure!;

        Assert.That(failure.Reason, Does.Contain("has no handler for Ping"));
        return failure.Violation.MissingLab;
    }
}
