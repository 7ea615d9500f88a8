using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks that a value looks the same in a message, in a call and in a field.</summary>
public sealed class NotationTests
{
    private static readonly (string Type, string Code, string Text)[] Values =
    [
        ("byte[]", "[0xAB, 0x01]", "0xAB01"),
        ("byte[]", "[]", "0 bytes"),
        ("ReadOnlyMemory<byte>", "\"c2\"u8.ToArray()", "\"c2\""),
        ("byte[]", "\"é\\n\"u8.ToArray()", "\"é\\n\""),
        ("byte[]", """ "{\"Key\":1}"u8.ToArray() """, """{"Key":1}"""),
        ("string", """ "{\"Key\":1}" """, """{"Key":1}"""),
        ("string", """ "a \"b\" \\ \u0001 😀" """, "\"a \\\"b\\\" \\\\ \\u{1} 😀\""),
        ("byte[]", """ "[\"é\",1]"u8.ToArray() """, """["é",1]"""),
        ("byte[]", """ LabCodec.Encode((-7, "a")) """, """[-7,"a"]"""),
        ("string", """ LabCodec.EncodeToString((true, "a")) """, """[true,"a"]"""),
        ("byte[]", """ LabCodec.Encode(new[] { null, "a" }) """, """[null,"a"]"""),
        ("string", """ "[1,2][3,4]" """, "\"[1,2][3,4]\""),
        ("char", "'x'", "'x'"),
        ("TimeSpan", "1500.Milliseconds()", "1.5 s"),
        ("TimeSpan", "150.Milliseconds()", "150 ms"),
        ("TimeSpan", "TimeSpan.Zero", "0 s"),
    ];

    private static readonly string Source = $$"""
        {{string.Concat(Values.Select((value, i) => $"public sealed record M{i}({value.Type} Value) : IRequest<M{i}>;\n"))}}
        public abstract class Role { public int Term = 1; }
        public sealed class Leading : Role;
        public class Plain { public int Term = 2; }
        public sealed class Derived : Plain;
        public abstract class Server;

        public sealed class Toy : Server, IToy
        {
            {{string.Concat(Values.Select((value, i) => $"private readonly {value.Type} _v{i} = {value.Code};\n"))}}
            private readonly HashSet<int> _votes = [];
            private readonly object[] _roles = [new Leading(), new Derived()];
            private readonly INode _node;

            public Toy(INode node) => _node = node;

            public string Ask(string question)
            {
                {{string.Concat(Values.Select((_, i) => $"_node.Connect(\"toy/0\").CallAsync(new M{i}(_v{i}), 1.Seconds());\n"))}}
                {{string.Concat(Values.Select((_, i) => $"_node.Show(\"v{i}\", () => new[] {{ _v{i} }});\n"))}}
                _votes.UnionWith([1, 2]);
                _node.Show("votes", () => _votes);
                return "";
            }
        }
        """;

    private static readonly RunResult Run = FieldLab.Run(Subject.Load([FieldLab.Compile(Source)]), async trial =>
    {
        var server = trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
        await server.InvokeAsync((IToy toy) => toy.Ask(""));
    }).Run;

    private static IEnumerable<TestCaseData> Numbers =>
        Values.Select((value, i) => new TestCaseData(i).SetArgDisplayNames($"{i}: {value.Type}"));

    [TestCaseSource(nameof(Numbers))]
    public void A_value_has_one_notation(int number)
    {
        string text = Values[number].Text;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(Run.Trace.First(happened => happened.Type == $"M{number}").Value, Is.EqualTo($"M{number} {{ Value = {text} }}"));
        Assert.That(Shown($"v{number}"), Is.EqualTo($"[{text}]"));
        Assert.That(FieldLab.FinalValues(Run), Does.Contain($"Toy._v{number} = {text}"));
    }

    [Test]
    public void A_class_with_a_base_shows_its_name_and_a_main_object_keeps_its_own() =>
        Assert.That(FieldLab.FinalValues(Run), Does.Contain("Toy._roles[0] = Role.Leading").And.Contain("Toy._roles[1] = Plain.Derived"));

    [Test]
    public void A_set_reads_as_a_set()
    {
        var history = FieldHistory.Of(Run.Fields!);
        int votes = history.TopLevelFields.Single(path => history.NameOf(path) == "_votes");
        var (before, after) = (history.StateAfter(0), history.StateAfter(history.Steps.Count - 1));

        Assert.That(after.Describe(votes), Is.EqualTo("{1, 2}"));
        Assert.That(new FieldChange(after.PartsOf(votes)[0], before, after).ToString(), Is.EqualTo("adds 1 to _votes"));
        Assert.That(Shown("votes"), Is.EqualTo("{1, 2}"));
    }

    private static string Shown(string name) =>
        Run.Trace.SelectMany(happened => happened.State ?? []).Last(value => value.Name == name).Text;
}
