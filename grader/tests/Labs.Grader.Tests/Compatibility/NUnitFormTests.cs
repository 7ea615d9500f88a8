using Labs.Testing.Compatibility;

namespace Labs.Grader.Tests;

/// <summary>Checks that own tests compile in the forms of NUnit 4 and 5, since releases have come with both.</summary>
public sealed class NUnitFormTests
{
    [TestCase("await ")]
    [TestCase("")]
    public void An_assertion_about_an_async_exception_compiles(string prefix)
    {
        using var course = new KeeperCourse();
        course.WriteMine(MyTestsTests.Passing);
        course.Write("labs/keeper/my-tests/Unit.cs", $$"""
            using NUnit.Framework;
            public class Unit
            {
                [Test]
                public async Task It_throws()
                {
                    FormatException? thrown = {{prefix}}Assert.ThrowsAsync<FormatException>(() => throw new FormatException());
                    {{prefix}}Assert.CatchAsync(() => throw new FormatException());
                }
            }
            """);

        var outcome = course.Grade("--mine");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
    }

    [Test]
    public async Task An_awaited_assertion_returns_the_exception()
    {
        var error = new FormatException();

        var thrown = await Assert.ThrowsAsync<FormatException>(() => Task.FromException(error));

        Assert.That(thrown, Is.SameAs(error));
    }
}
