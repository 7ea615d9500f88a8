namespace Labs.Testing.Tests.States;

/// <summary>The pieces of code from which <see cref="TaggedServer"/> draws. <c>Tag()</c> makes a value that carries its line.</summary>
internal static class TaggedShapes
{
    public const string Types = """
        using System; using System.Collections.Generic; using System.Collections.Immutable; using System.Linq;
        using System.Runtime.CompilerServices; using System.Threading.Channels; using System.Threading.Tasks;
        using Labs.Framework; using Labs.Toy;
        public sealed record Pair(int A, int B);
        public sealed record Nest(Pair Inner, int C);
        public sealed record Open { public int A { get; set; } public int B { get; set; } }
        public sealed class Box { public int A; public int B { get; set; } public List<int> Items = [1]; }
        public sealed class Built { public Built(int a) { A = a; } public int A; }
        public struct Point { public int A; public int B; }
        public sealed record Saved(int Value);
        public sealed record Plain(int Value);
        public abstract record Result { public sealed record Done(int Value) : Result; public sealed record Other : Result; }
        public sealed record Refused(int Value) : Result;
        public sealed record Filled { public int Value { get; set; } }
        public sealed record Store : IRequest<Plain>;
        public sealed record Release : IRequest<Plain>;
        """;

    /// <summary>For each kind of field <c>f</c>: its declaration, and the statements that write it.</summary>
    public static readonly (string Declaration, string[] Writes)[] Fields =
    [
        ("int f", ["f = Tag();", "f = Math.Max(f, 1);", "f = f > 1 ? f : Tag();", "(f, _) = (Tag(), 0);"]),
        ("int? f", ["f = Tag();", "f ??= Tag();", "f = f ?? 1;"]),
        ("string f = \"\"", ["f = $\"{Tag()}\";", "f = f.Trim();"]),
        ("Pair f = new(1, 1)", ["f = f with { A = Tag() };", "f = f with { B = Tag() };", "f = new(Tag(), f.B);", "f = new(Tag(), 2);"]),
        ("Nest f = new(new(1, 1), 1)",
            ["f = f with { C = Tag() };", "f = f with { Inner = f.Inner with { A = Tag() } };", "f = new(new(f.Inner.A, Tag()), f.C);"]),
        ("Open f = new()", ["f.A = Tag();", "f = f with { A = Tag() };", "f = f with { B = Tag() };", "f = new() { A = f.A, B = f.B };"]),
        ("(int A, int B) f", ["f.A = Tag();", "f = (f.A, Tag());", "f = f with { A = Tag() };"]),
        ("Point f", ["f.A = Tag();", "f = f with { B = Tag() };", "f = new() { A = f.A, B = Tag() };"]),
        ("Box f = new()",
        [
            "f.A = Tag();", "f.B = Tag();", "f.Items.Add(Tag());", "f.Items = [.. f.Items, Tag()];", "f = new() { A = Tag() };",
            "f = new() { A = f.A, B = f.B, Items = [.. f.Items] };",
        ]),
        ("Built f = new(1)", ["f = new(Tag());", "f.A = Tag();", "f = new(1) { A = f.A };", "f = new(f.A);"]),
        ("int[] f = [1, 2]", ["f[0] = Tag();", "f[^1] = Tag();", "f = [.. f, Tag()];", "f = (int[])f.Clone();"]),
        ("List<int> f = [1]",
        [
            "f.Add(Tag());", "f[0] = Tag();", "f.Insert(0, Tag());", "f = [Tag()];", "f = [.. f, Tag()];",
            "f = f.Skip(1).Append(Tag()).ToList();", "{ var old = f; old.Add(Tag()); }", "f = f.ToList();",
        ]),
        ("List<Box> f = [new()]", ["f[0].A = Tag();", "f.Add(new() { B = Tag() });", "f[0] = new() { A = f[0].A };", "f = [.. f];"]),
        ("HashSet<int> f = [1]", ["f.Add(Tag());", "f = [.. f, Tag()];", "f.Remove(1);"]),
        ("Queue<int> f = new([1])", ["f.Enqueue(Tag());", "f = new(f.Append(Tag()));", "f.TryDequeue(out _);"]),
        ("ImmutableList<int> f = [1]", ["f = f.Add(Tag());", "f = f.SetItem(0, Tag());", "f = [Tag()];"]),
        ("ImmutableArray<int> f = [1]", ["f = f.Add(Tag());", "f = f.SetItem(0, Tag());"]),
        ("ImmutableSortedDictionary<string, int> f = ImmutableSortedDictionary<string, int>.Empty",
            ["f = f.SetItem(\"k\", Tag());", "f = f.SetItem(\"j\", Tag());"]),
        ("Dictionary<string, int> f = new() { [\"k\"] = 1 }",
            ["f[\"k\"] = Tag();", "f.TryAdd(\"j\", Tag());", "f = new(f) { [\"j\"] = Tag() };"]),
        ("Dictionary<string, Pair> f = new() { [\"k\"] = new(1, 1) }",
            ["f[\"k\"] = f[\"k\"] with { A = Tag() };", "f[\"k\"] = new(f[\"k\"].A, Tag());", "f = new(f);"]),
        ("Dictionary<string, Box> f = new() { [\"k\"] = new() }",
            ["f[\"k\"].A = Tag();", "f[\"k\"] = new() { A = f[\"k\"].A, B = Tag() };", "f[\"j\"] = new() { A = Tag() };"]),
        ("Dictionary<string, List<int>> f = new() { [\"k\"] = [] }",
        [
            "f[\"k\"].Add(Tag());", "f[\"k\"] = [.. f[\"k\"], Tag()];", "f = f.ToDictionary(one => one.Key, one => one.Value.ToList());",
        ]),
    ];

    /// <summary>The surroundings of a statement, which stands at <c>$</c>.</summary>
    public static readonly string[] Contexts =
    [
        "$", "$", "$", "if (request.Key == \"k\")\n$", "for (int i = 0; i < 2; i++)\n$", "new Action(() =>\n{ $ })();",
    ];

    public static readonly string[] Saves = ["", "_node.Persister.Save(new Saved(Tag()));", "Persist();", "PersistInBlock();"];

    /// <summary>For each kind of reply: its declared type, the statements that prepare it, and the returned expression. An expression
    /// that begins with an underscore is a stored reply, whose tag is that of an earlier request.</summary>
    public static readonly (string Type, string Before, string Value)[] Replies =
    [
        ("Plain", "", "new Plain(Tag())"),
        ("Plain", "", "Answer()"),
        ("Plain", "", "(_stored with { Value = Tag() })"),
        ("Plain", "var reply = new Plain(Tag());", "reply"),
        ("Plain", "var reply = new Plain(1);\nreply = reply with { Value = Tag() };", "reply"),
        ("Plain", "", "_stored"),
        ("Plain", "", "_storedByKey[request.Key]"),
        ("Result", "", "new Result.Done(Tag())"),
        ("Result", "", "new Refused(Tag())"),
        ("Result", "Result reply = new Result.Other();\nreply = new Refused(Tag());", "reply"),
        ("Result", "", "_storedResult"),
        ("Filled", "", "new Filled { Value = Tag() }"),
        ("Filled", "var reply = new Filled();\nreply.Value = Tag();", "reply"),
    ];

    /// <summary>For each form of handler: its return type, its first statement, and its last. <c>$</c> stands for the reply's type, and
    /// then for the reply.</summary>
    public static readonly (string Returns, string First, string Last)[] Handlers =
    [
        ("$", "", "return $;"),
        ("$", "", "return $;"),
        ("Task<$>", "", "return Task.FromResult<TYPE>($);"),
        ("async Task<$>", "await Task.CompletedTask;", "return $;"),
        ("async Task<$>", "await _node.Delay(1.Milliseconds());", "return $;"),
    ];

    /// <summary>Forms of handler, as in <see cref="Handlers"/>, that wait for the request <c>Release</c>. That request stores new replies
    /// just before it ends their wait. In the forms with <c>Later</c>, it also calculates their reply, as a server's loop does.</summary>
    public static readonly (string Returns, string First, string Last)[] WaitingHandlers =
    [
        ("async Task<$>", "using var held = await _lock.EnterAsync();", "return $;"),
        ("async Task<$>", "using (await _lock.EnterAsync())\n{", "return $; }"),
        ("async Task<$>", "await _signal.Task;", "return $;"),
        ("async Task<$>", "await _signal.Task.WaitAsync(1.Seconds(), _node.Clock);", "return $;"),
        ("async Task<$>", "await Task.WhenAny(_signal.Task, _node.Delay(1.Seconds()));", "return $;"),
        ("async Task<$>", "await _channel.Reader.ReadAsync();", "return $;"),
        ("async Task<$>", "await WaitInHelperAsync();", "return $;"),
        ("async Task<$>", "await _latest.Task;", "return $;"),
        ("async Task<$>", "", "return await Later<TYPE>(() => $);"),
        ("async Task<$>", "", "return await Later<TYPE>(() => $).WaitAsync(1.Seconds(), _node.Clock);"),
        ("Task<$>", "", "return Later<TYPE>(() => $);"),
    ];

    public static readonly string[] Registrations =
    [
        "node.Handle((Step# request) => On#(request));",
        "node.Handle<Step#, TYPE>(On#);",
        "node.Handle((Step# request) =>\nOn#(request));",
        "node.Handle((Step# request) =>\n{\nreturn On#(request);\n});",
    ];

    public const string CommonMembers = """
        private readonly INode _node;
        private readonly Dictionary<string, Plain> _storedByKey = [];
        private readonly AsyncLock _lock = new();
        private readonly TaskCompletionSource _signal = new();
        private readonly TaskCompletionSource<Plain> _latest = new();
        private readonly Channel<int> _channel = Channel.CreateUnbounded<int>();
        private readonly List<Action> _queued = [];
        private Task<IDisposable> _held;
        private Plain _stored;
        private Result _storedResult;
        public string Ask(string question) => question;
        private int Tag([CallerLineNumber] int line = 0) => (_node.Random.Next(1000, 10_000) * 10_000) + line;
        private Plain Answer() => new(Tag());
        private void Persist() => _node.Persister.Save(new Saved(Tag()));
        private void PersistInBlock()
        {
        _node.Persister.Save(new Saved(Tag()));
        }
        private Plain OnStore(Store request)
        {
        _stored = new Plain(Tag());
        _storedByKey["k"] = new Plain(Tag());
        _storedResult = new Refused(Tag());
        _held ??= _lock.EnterAsync();
        return new Plain(1);
        }
        private Plain OnRelease(Release request)
        {
        var reply = OnStore(new Store());
        _held.Result.Dispose();
        _channel.Writer.TryWrite(1);
        _latest.SetResult(reply);
        _signal.SetResult();
        _queued.ForEach(work => work());
        return reply;
        }
        private async Task WaitInHelperAsync() => await _signal.Task;
        private Task<T> Later<T>(Func<T> work)
        {
        var done = new TaskCompletionSource<T>();
        _queued.Add(() => done.SetResult(work()));
        return done.Task;
        }
        public Task ReleaseAsync() => _node.Connect("toy/0").CallAsync(new Release());
        public Task StoreAsync() => _node.Connect("toy/0").CallAsync(new Store());
        """;
}
