namespace Labs.Simulation.Tests;

/// <summary>Tests how a stack trace leads to a line of the submission.</summary>
public sealed class CodePlaceTests
{
    [Test]
    public void No_word_in_the_name_of_a_folder_changes_the_place(
        [Values("/Labs in systems/", @"c:\Master (2) in CS\", "/My.Tests.2/", "/at home/")] string folder,
        [Values("Server.Vote", "Toy.Server.Vote(Int32 term)")] string method) => Assert.That(
        CodePlace.In($"   at {method} in {folder}Server.cs:line 12"), Is.EqualTo(new CodePlace($"{folder}Server.cs", 12, "Server.Vote")));

    [TestCase("Toy.Server.<Labs.Toy.IServer.Vote>b__7_0()")]
    [TestCase("Toy.Server.<Labs-Toy-IServer-Vote>d__7.MoveNext()")]
    public void An_explicit_implementation_has_the_name_of_its_method(string method) =>
        Assert.That(CodePlace.In($"   at {method} in Server.cs:line 12")?.Method, Is.EqualTo("Server.Vote"));
}
