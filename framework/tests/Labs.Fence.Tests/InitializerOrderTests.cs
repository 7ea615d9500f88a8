using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Checks the warning about a static initializer that reads a field too early.</summary>
[TestFixture]
internal sealed class InitializerOrderTests
{
    private const string Main = """
        partial class Raft
        {
            const int Factor = 3;
            static readonly int Beat = 100;
            static int Stored { get; } = 100;
            static int Twice => 2 * Beat;
            static int Beats(int count) => count == 0 ? 0 : Beat + Beats(count - 1);
            sealed record Timing { public int Pause { get; } = Beat; }
        }

        static class Other { public static readonly int Beat = 100; }
        """;

    [TestCase("static readonly int Wait = 3 * Beat;", "below 'Beat' in Raft.cs")]
    [TestCase("static int Wait { get; } = Stored;", "below 'Stored' in Raft.cs")]
    [TestCase("static readonly int Wait = Twice;", "below 'Beat'")]
    [TestCase("static readonly int Wait = Beats(3);", "below 'Beat'")]
    [TestCase("static readonly int Wait = new[] { 1 }.Sum(n => n * Beat);", "below 'Beat'")]
    [TestCase("static readonly int Wait = new[] { 1 }.Sum(Beats);", "below 'Beat'")]
    [TestCase("static readonly int Wait = new Timing().Pause;", "below 'Beat'")]
    [TestCase("static readonly int Wait = Later, Later = 1;", "move 'Later' above 'Wait'")]
    [TestCase("class Box<T> { static readonly int Wait = Later, Later = 1; }", "move 'Later' above 'Wait'")]
    [TestCase("static readonly int Last, Wait = Last; static Raft() => Last = 1;", "the static constructor runs later")]
    public void A_read_before_the_value_is_set_gets_a_warning(string member, string advice) =>
        Assert.That(Warnings("Raft.Elections.cs", member).Single(), Does.Contain("zero or null when 'Wait' reads it").And.Contain(advice));

    [TestCase("RaftElections.cs")]
    [TestCase("Raft/Elections.cs")]
    [TestCase("elections.cs")]
    public void A_read_from_an_earlier_file_gets_none(string file) =>
        Assert.That(Warnings(file, "static readonly int Wait = Beat;"), Is.Empty);

    [TestCase("static int Wait => 3 * Beat;")]
    [TestCase("readonly int _wait = 3 * Beat;")]
    [TestCase("static readonly int Wait = Factor * Other.Beat;")]
    [TestCase("static readonly string Name = nameof(Beat);")]
    [TestCase("static readonly int Earlier = 1, Wait = Earlier;")]
    [TestCase("static readonly int Zero, Wait = Zero;")]
    [TestCase("static readonly int Wait; static Raft() => Wait = Beat;")]
    [TestCase("static readonly Func<int> Wait = () => Beat;")]
    [TestCase("static readonly Lazy<int> Wait = new(() => Beat);")]
    public void Code_that_works_in_any_order_of_files_gets_none(string member) =>
        Assert.That(Warnings("Raft.Elections.cs", member), Is.Empty);

    // LABS002 refuses a static delegate, which is not the subject here.
    private static IEnumerable<string> Warnings(string file, string member) =>
        StudentCompiler.Findings([("Raft.cs", Main), (file, $"partial class Raft {{ {member} }}")])
            .SelectMany(found => found).Where(found => found.Id != "LABS002").Select(found => found.GetMessage(null));
}
