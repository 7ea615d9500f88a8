using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Tests each guard that keeps a running submission inside the simulation, with one statement that it must stop.</summary>
[Category("Thorough")]
public sealed class GuardTests
{
    private const string NoJson = "can't be converted to JSON";
    private const string Twice = "this name occurs twice";
    private const string NoSeed = "A new Random has no seed";
    private const string OtherNode = "it used the INode that belongs to toy/1";

    private const string Types = """
        record Note(Task Work);
        record Ping : IRequest<Ping>;
        record Cased { public int Term { get; set; } public int term { get; set; } }
        record Underscored(int LastTerm, int Last_Term);
        record Hyphenated(int LastTerm, [property: JsonPropertyName("last-term")] int Other);
        [JsonDerivedType(typeof(Leaky), "leaky")] record Parent;
        record Leaky(Task Work) : Parent;
        [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind"), JsonDerivedType(typeof(Named), "named")] record Tagged;
        record Named(int Kind) : Tagged;
        class Heir : EventArgs;
        class Sink { public Task Work { set { } } }
        static class Hen { public static readonly int Age = Egg.Age + 1; }
        static class Egg { public static readonly int Age = Hen.Age + 1; }
        static class Day { public static readonly TimeSpan Length = new(Night.Length.Ticks + 1); }
        static class Night { public static readonly TimeSpan Length = new(Day.Length.Ticks + 1); }
        static class Broken { public static readonly int Number = int.Parse("none"); }
        """;

    private static readonly Guard[] Guards =
    [
        new("Write<Task>();", NoJson),
        new("Write<object>();", NoJson),
        new("Write<Action>();", NoJson),
        new("Write<nint>();", NoJson),
        new("Write<CancellationToken?>();", NoJson),
        new("Write<List<Task>>();", NoJson),
        new("Write<Dictionary<string, Task>>();", NoJson),
        new("Write<Dictionary<object, int>>();", NoJson),
        new("Write<Note>();", "Note.Work (Task) " + NoJson),
        new("Write<Sink>();", "Sink.Work (Task) " + NoJson),
        new("Write<Parent>();", "Leaky.Work (Task) " + NoJson),
        new("Write<Heir>();", NoJson),
        new("Write<System.Diagnostics.ActivityTraceId>();", NoJson),
        new("Write<Cased>();", Twice),
        new("Write<Underscored>();", Twice),
        new("Write<Hyphenated>();", Twice),
        new("Write<Tagged>();", Twice),
        new("JsonSerializer.Deserialize<Note>(\"null\");", NoJson),
        new("System.Text.Json.Nodes.JsonValue.Create(new Note(null));", NoJson),
        new("JsonSerializer.Serialize(1, typeof(int));", "can't be passed to System.Text.Json as a value"),
        new("Create<Random>();", NoSeed),
        new("new Lazy<Random>();", NoSeed),
        new("new Lazy<Random, int>(1);", NoSeed),
        new("Random random = null; LazyInitializer.EnsureInitialized(ref random);", NoSeed),
        new("Hen.Age.ToString();", "use each other's static fields"),
        new("Day.Length.ToString();", "use each other's static fields"),
        new("Broken.Number.ToString();", "a static constructor or initializer threw FormatException"),
        new("try { Broken.Number.ToString(); } catch { }", "whose static initializer had failed"),
        new("try { _ = new int[1].GetEnumerator().Current; } catch { }", "read Current"),
        new("var items = new int[0].GetEnumerator(); items.MoveNext(); try { _ = items.Current; } catch { }", "read Current"),
        new("node.Handle((Ping ping) => ping); node.Handle((Ping ping) => ping);", "already has a handler"),
        new("node.Connect(\"client/0\").CallAsync(new Ping());", "can't be called"),
        new("Last.Delay(TimeSpan.Zero);", OtherNode, FailureKind.LeftSimulation),
        new("Last.Log(\"note\");", OtherNode, FailureKind.LeftSimulation),
        new("Last.Persister.Save(new Ping());", OtherNode, FailureKind.LeftSimulation),
        new("Task.Run(() => { });", "handed work to the thread pool", FailureKind.LeftSimulation),
        new("Task.Delay(1);", "set a wall-clock timer", FailureKind.LeftSimulation),
        new("try { node.Delay(TimeSpan.Zero).Wait(); } catch { }", "blocked its thread", FailureKind.LeftSimulation),
        new("Recurse();", "calls itself without end", FailureKind.BusyLoop),
        new("node.Persister.Save(new Ping());", "had a side effect (Save)") { IsInProbe = true },
        new("node.Delay(TimeSpan.Zero);", "had a side effect (it set a timer)") { IsInProbe = true },
        new("SynchronizationContext.Current.Post(_ => { }, null);", "had a side effect (it resumed a task)") { IsInProbe = true },
    ];

    private static readonly Lazy<Subject> Toy = new(() => Submissions.Load(Submissions.Compile($$"""
        using System; using System.Collections.Generic; using System.Text.Json; using System.Text.Json.Serialization;
        using System.Threading; using System.Threading.Tasks; using Labs.Framework;

        {{Types}}

        public sealed class Toy(INode node) : Labs.Toy.IToy
        {
            static INode Last;

            public string Ask(string number)
            {
                {{string.Concat(Guards.Select((guard, number) => $"if (number == \"{number}\") {{ {guard.Code} }}\n"))}}
                Last = node;
                return "";
            }

            static void Write<T>() => JsonSerializer.Serialize(default(T));

            static T Create<T>() where T : new() => new T();

            static int Recurse()
            {
                Span<byte> room = stackalloc byte[8192];
                return Recurse() + room[0];
            }
        }
        """)));

    private static readonly Lazy<Dictionary<Guard, Failure?>> Failures = new(() => Guards.ToDictionary(guard => guard, Run));

    [TestCaseSource(nameof(Guards))]
    public void A_guard_stops_its_statement(Guard guard)
    {
        Assert.That(Failures.Value[guard]?.Reason, Does.Contain(guard.Words));
        Assert.That(Failures.Value[guard]?.Kind, Is.EqualTo(guard.Kind));
    }

    [TestCase("Woven", "Exception", "Park", "Fail", "NoteCaught")]
    [TestCase(".", "Judge.Fail", "NoteCaught", "FailInspection", "UncontrolledWork.Fail")]
    public void Each_guard_in_the_source_has_a_statement(string folder, params string[] names)
    {
        string[] messages = [.. Failures.Value.Values.Select(failure => failure?.Reason ?? "")];

        Assert.That(FailureSites.Unreached($"Labs.Simulation/{folder}", names, messages), Is.Empty, "Add a statement to Guards.");
    }

    private static Failure? Run(Guard guard)
    {
        var subject = Toy.Value;
        string number = $"{Array.IndexOf(Guards, guard)}";
        var world = new World(new WorldOptions { Seed = 1 });
        return world.Run(async () =>
        {
            var toys = world.AddGroup("toy", 2, (node, _) => subject.Create<IToy>(node));
            world.AddClients("client", 1, (node, _) => node);
            await world.Tester.Delay(1.Seconds());
            await toys[1].InvokeAsync((IToy toy) => toy.Ask("nothing"));
            if (guard.IsInProbe)
                toys[0].Inspect((IToy toy) => toy.Ask(number));
            else
                await toys[0].InvokeAsync((IToy toy) => toy.Ask(number));
        }).Failure;
    }

    public sealed record Guard(string Code, string Words, FailureKind Kind = FailureKind.Exception)
    {
        public bool IsInProbe { get; init; }

        public override string ToString() => Code;
    }
}
