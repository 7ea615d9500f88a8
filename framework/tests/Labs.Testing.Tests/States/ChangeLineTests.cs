using System.Text.RegularExpressions;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks that a change of a field links to the lines that made it, and to no others, in code of many ordinary shapes.</summary>
/// <remarks>Each shape is a class in a source file of its own. The files are compiled together, because that is much faster.</remarks>
[TestFixture(OptimizationLevel.Debug)]
[TestFixture(OptimizationLevel.Release)]
public sealed partial class ChangeLineTests(OptimizationLevel level)
{
    private const string Common = """
        global using System; global using System.Collections.Generic; global using System.Collections.ObjectModel; global using System.Linq;
        public abstract class Shape
        {
            protected static int One => "1".Length;
            protected static void Keep<T>(T value) { }
            public virtual void Prepare() { }
            public abstract void Run();
        }
        public interface IPeerState { int Next { get; set; } }
        public sealed class Peer : IPeerState { public int Next { get; set; } = 1; public long Match; }
        public sealed class Counter { public int Count; public Counter() { Reset(); Count = 2; } private void Reset() => Count = 1; }
        public sealed record Entry(int Term);
        public struct Pair { public int A; public int B { get; set; } public void Raise() => A++; public readonly int Sum() => A + B; }
        public sealed class Toy(Labs.Framework.INode node) : Labs.Toy.IToy
        {
            private Shape _shape;

            public string Ask(string name)
            {
                if (_shape is null)
                    (_shape = (Shape)Activator.CreateInstance(Type.GetType(name))).Prepare();
                else
                    _shape.Run();
                return "";
            }
        }
        """;

    // For each collection f: its declaration, statements that change it, and expressions that only read it.
    private static readonly (string Field, string Writes, string Reads)[] Collections =
    [
        ("List<int> f = [3, 1, 2]",
            "f.Add(4); f.AddRange([4]); f.AddRange(f.ToList()); f.Insert(0, 4); f.InsertRange(0, [4]); f.Remove(1); f.RemoveAt(0); "
            + "f.RemoveAll(n => n > 1); f.RemoveRange(0, 1); f.Clear(); f.Sort(); f.Reverse(); f[0] = 4; f[^1]++",
            "f.Count; f[0]; f[1..]; f.Contains(1); f.IndexOf(1); f.FindLast(n => n > 1); f.Exists(n => n > 1); f.GetRange(0, 1); "
            + "f.ToArray(); f.Max(); f.AsReadOnly(); f.BinarySearch(1); f.ConvertAll(n => n); f.TrueForAll(n => n > 1); new List<int>(f)"),
        ("int[] f = [3, 1, 2]",
            "f[0] = 4; f[0] += 4; Array.Fill(f, 4); Array.Clear(f); Array.Sort(f); Array.Reverse(f); Array.Resize(ref f, 4); "
            + "Array.Copy(new[] { 4 }, f, 1); new[] { 4 }.CopyTo(f, 0); new List<int> { 4 }.CopyTo(f); f.SetValue(4, 0); "
            + "f.AsSpan().Sort(); f.AsSpan(1).Clear(); new Random(3).Shuffle(f); Buffer.BlockCopy(new[] { 4 }, 0, f, 0, 4)",
            "f.Length; f.Clone(); f[1..]; f.Contains(1); Array.IndexOf(f, 1); string.Join(',', f); f.AsSpan().ToArray(); "
            + "Copy(to => Array.Copy(f, to, 1)); Copy(to => f.CopyTo(to, 0)); Copy(to => f.AsSpan().CopyTo(to))"),
        ("double[] f = [1]", "f[0] = 2", ""),
        ("char[] f = ['a']", "f[0] = 'b'", ""),
        ("byte[] f = [1, 2]", "f[0] = 2; new Random(1).NextBytes(f)", "Convert.ToHexString(f); (ReadOnlyMemory<byte>)f"),
        ("int[,] f = new int[2, 2]", "f[0, 1] = 2; f[0, 1]++", "f[0, 0]; f.GetLength(0)"),
        ("Dictionary<int, int> f = new() { [1] = 2 }",
            "f[1] = 3; f[1]++; f.Add(2, 3); f.TryAdd(2, 3); f.Remove(1); f.Remove(1, out _); f.Clear()",
            "f.Keys; f.ContainsKey(1); f.ContainsValue(1); f.TryGetValue(1, out _); f.GetValueOrDefault(1); new Dictionary<int, int>(f)"),
        ("SortedDictionary<int, int> f = new() { [1] = 2 }", "f[1] = 3; f.Add(2, 3); f.TryAdd(2, 3); f.Remove(1, out _); f.Clear()", ""),
        ("SortedList<int, int> f = new() { [1] = 2 }", "f[1] = 3; f.RemoveAt(0); f.SetValueAtIndex(0, 3)", "f.GetKeyAtIndex(0)"),
        ("OrderedDictionary<int, int> f = new() { [1] = 2 }", "f.Insert(0, 2, 3); f.SetAt(0, 3); f.RemoveAt(0)", "f.GetAt(0)"),
        ("HashSet<int> f = [1, 2]",
            "f.Add(3); f.Remove(1); f.RemoveWhere(n => n > 1); f.Clear(); f.UnionWith([3]); f.ExceptWith([1]); f.IntersectWith([1]); "
            + "f.SymmetricExceptWith([1])",
            "f.IsSubsetOf([1]); f.Overlaps([1]); f.SetEquals([1])"),
        ("SortedSet<int> f = [1, 2]", "f.Add(3); f.Remove(1); f.UnionWith([3]); f.ExceptWith([1])", "f.Min; f.Reverse()"),
        ("Queue<int> f = new([1, 2])", "f.Enqueue(3); f.Dequeue(); f.TryDequeue(out _); f.Clear()", "f.Peek(); f.TryPeek(out _)"),
        ("Stack<int> f = new([1, 2])", "f.Push(3); f.Pop(); f.TryPop(out _); f.Clear()", "f.Peek()"),
        ("PriorityQueue<int, int> f = new([(1, 1)])",
            "f.Enqueue(2, 2); f.EnqueueRange([2], 2); f.EnqueueDequeue(2, 2); f.DequeueEnqueue(2, 2); f.Dequeue(); "
            + "f.Remove(1, out _, out _)",
            "f.Peek()"),
        ("LinkedList<int> f = new([1, 2])", "f.AddFirst(3); f.AddAfter(f.First, 3); f.RemoveLast(); f.Remove(1)", "f.Find(1).Value"),
        ("Collection<int> f = [1, 2]", "f.Add(3); f.RemoveAt(0); f[0] = 3", "f.Count"),
    ];

    private static readonly OrderedDictionary<string, string> Shapes = ReadShapes();

    private static IEnumerable<string> Names => Shapes.Keys;

    private Subject Toy => field ??= Subject.Load([Submissions.Compile("Labs.Toy", level, [Common, .. Shapes.Values])]);

    [TestCaseSource(nameof(Names))]
    public void A_change_links_to_the_lines_that_made_it(string shape)
    {
        string[] code = Shapes[shape].Split('\n');
        var fields = Run(ShapeClass().Match(code[0]).Groups[1].Value);
        int step = fields.Steps.Count - 1;
        string file = $"Other{Shapes.IndexOf(shape) + 1}.cs";

        Assert.That(fields.Steps[step].Changes.Keys.Select(fields.NameOf), Is.Not.Empty.And.All.StartsWith("_shape."));
        foreach (int path in fields.Steps[step].Changes.Keys)
        {
            string name = fields.NameOf(path)["_shape.".Length..];
            var expected = code.Index().Where(line => line.Item.Split("// ") is [_, var names] && names.Split(' ').Any(IsName))
                .Select(line => $"{file}:{line.Index + 1}");
            Assert.That(fields.Steps[step].Lines.GetValueOrDefault(path, []).Select(line => $"{line}"), Is.EqualTo(expected), name);

            bool IsName(string listed) => listed == "*" || listed == name;
        }
    }

    private static OrderedDictionary<string, string> ReadShapes()
    {
        string table = File.ReadAllText(Path.Combine(Submissions.Root, "framework/tests/Labs.Testing.Tests/States/Shapes.cs.txt"));
        OrderedDictionary<string, string> shapes = [];
        foreach (string code in table.ReplaceLineEndings("\n").Split("\nclass ").Skip(1).Select(code => $"class {code}"))
            shapes.Add(ShapeClass().Match(code).Groups[1].Value, code);
        foreach (var (field, writes, reads) in Collections)
        {
            string[] statements = writes.Split("; ");
            foreach (string write in statements)
                Add(field, write, $"{write}; // *");
            foreach (string read in reads.Split("; ", StringSplitOptions.RemoveEmptyEntries))
                Add(field, $"only reads {read}", $"Keep({read});\n{statements[0]}; // *");
        }

        return shapes;

        void Add(string field, string title, string body) => shapes.Add($"{field.Split(" f ")[0]}: {title}", $$"""
            class Shape{{shapes.Count}} : Shape { {{field}}; public override void Run() {
            {{body}}
            } static int Copy(Action<int[]> copyTo) { copyTo(new int[3]); return 0; } }
            """);
    }

    [GeneratedRegex(@"^class (\w+)")]
    private static partial Regex ShapeClass();

    // The first call creates the shape, and the second runs it.
    private FieldHistory Run(string shapeClass)
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            var server = trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
            await server.InvokeAsync((IToy toy) => toy.Ask(shapeClass) + toy.Ask(shapeClass));
        });
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), $"{result.Run.Failure}{result.Run.Inconclusive}");
        return FieldHistory.Of(result.Run.Fields!);
    }
}
