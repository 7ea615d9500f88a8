namespace Labs.Simulation.Tests;

/// <summary>Tests how a stack trace leads to a line of the submission.</summary>
public sealed class CodePlaceTests
{
    [Test]
    public void No_word_in_the_name_of_a_folder_changes_the_place(
        [Values("/Labs in systems/", @"c:\Master (2) in CS\", "/My.Tests.2/", "/at home/")] string folder,
        [Values("Server.Vote", "Toy.Server.Vote(Int32 term)")] string method) => Assert.That(
        CodePlace.In($"   at {method} in {folder}Server.cs:line 12"), Is.EqualTo(new CodePlace($"{folder}Server.cs", 12, "Server.Vote")));
}
