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

    [TestCase("Toy.Server..ctor(INode node)", "Server.ctor")]
    [TestCase("Toy.Server.<>c.<.ctor>b__1_0()", "Server.ctor")]
    [TestCase("Toy.Server.<>c.<<-ctor>b__1_0>d.MoveNext()", "Server.ctor")]
    [TestCase("Toy.Server.<>c.<<-cctor>b__1_0>d.MoveNext()", "Server.cctor")]
    public void A_lambda_in_a_constructor_has_the_name_of_the_constructor(string method, string name) =>
        Assert.That(CodePlace.In($"   at {method} in Server.cs:line 12")?.Method, Is.EqualTo(name));
}
