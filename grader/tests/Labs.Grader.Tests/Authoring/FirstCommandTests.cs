using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that students can paste the first command of a handout's pages.</summary>
public sealed class FirstCommandTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);
    private static readonly SourceFile LabsPage = BundledFiles.Files.Read("labs/README.md");

    [TestCase("broadcast,kv-server", "kv-server")]
    [TestCase("kv-raft,raft", "raft")]
    [TestCase("eventual", "eventual")]
    public void The_page_of_the_labs_names_the_first_lab_that_the_handout_has(string labs, string first)
    {
        var page = CommandFor(labs).WriteInto(LabsPage);

        Assert.That(page.Text(), Does.Contain($"    ./lab grade {first} --part A --trials 1"));
    }

    [Test]
    public void The_front_page_names_the_first_lab()
    {
        var template = BundledFiles.Files.ReadFolder(BundledFiles.StudentsFolder).Single(file => file.Path == "README.md");

        Assert.That(CommandFor("kv-raft,raft").WriteInto(template).Text(), Does.Contain("    ./lab grade raft --part A --trials 1"));
    }

    [Test]
    public void A_page_that_is_not_in_UTF_8_is_refused_only_if_it_must_be_changed()
    {
        var page = new SourceFile("README.md", Encoding.Latin1.GetBytes("[Caf\u00e9](gone.md): ./lab grade gone --part A --trials 1\n"));
        const string Refusal = "README.md, line 1: the text is not valid UTF-8; save the file as UTF-8";

        Assert.That(() => CommandFor("raft").WriteInto(page), Throws.TypeOf<InputException>().With.Message.EqualTo(Refusal));
        Assert.That(() => PageLinks.RemoveLinks(page, isLeftOut: _ => true), Throws.TypeOf<InputException>().With.Message.EqualTo(Refusal));
        Assert.That(PageLinks.RemoveLinks(page, isLeftOut: _ => false), Is.SameAs(page));
    }

    [Test]
    public void An_instructors_own_choice_is_kept()
    {
        var page = SourceFile.OfText("labs/README.md", "Run ./lab grade raft --part B --trials 1");

        Assert.That(CommandFor("kv-server,raft").WriteInto(page), Is.SameAs(page));
    }

    [Test]
    public void A_course_without_the_page_still_has_a_first_command()
    {
        var command = new FirstCommand([], [Catalog.LabOf("paxos")]);

        Assert.That(command.Arguments(), Is.EqualTo("grade paxos --part A --trials 1"));
    }

    private static FirstCommand CommandFor(string labs) => new([LabsPage], [.. labs.Split(',').Select(Catalog.LabOf)]);
}
