using Labs.Analyzers;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Checks where the compiler warns of types that can't be sent or saved. </summary>
[TestFixture]
internal sealed class WireWarningTests
{
    private static readonly string[] Pieces =
    [
        """
        record Vote( // All problems at once, although nothing sends the request yet.
            (Half, Half) Last, // <- Vote.Last contains a Half
            Stack<DateTime> Seen, // <- Vote.Seen is a Stack<DateTime> <- Vote.Seen contains a DateTime
            Command Next) : IRequest<Reply>;
        abstract record Command;
        record Put(object Value) : Command; // <- Put.Value is an object
        record Get : Command;
        record Reply { public int Term; } // <- Reply.Term is a field
        """,
        """
        abstract record Note; // The messages of links.
        record Marker(DateTime At) : Note; // <- Marker.At is a DateTime
        record Payment(object Amount); // <- Payment.Amount is an object
        class Server(IFifoLinks links) { void M(Note note) { links.Send(0, note); links.Handle((int sender, Payment payment) => { }); } }
        """,
        """
        record Entry(DateTime At); // <- Entry.At is a DateTime
        record State(List<Entry> Log);
        record Append(Entry[] Entries) : IRequest<State>;
        class Server(INode node) { void M() { node.Persister.Load<State>(); node.Handle((Append a) => new State([])); } }
        """,
        """
        record Unused(List<Half> Set, (int, int) Pair);
        class Own { void Save<T>(T state) { } void M() => Save(new Unused([], default)); }
        """,
        """
        class Server(INode node)
        {
            void A() => node.Persister.Save(new List<int>()); // <- List<int> is not a record; messages and saved states must be records. Make it a member
            void B() => node.Persister.Save(new List<int>(), default);
            void C() => node?.Persister?.Save(new { Term = 1 }); // <- anonymous type is not a record
            Func<string?> D() => node.Persister.Load<string>; // <- string is not a record
        }
        """,
        """
        abstract record Message : IRequest<Reply>; // A call sends the type that the object has.
        record Ping : Message;
        record Open : IRequest<Reply>;
        record Closed : Open;
        record Reply;
        class Client(IPeer peer)
        {
            Task A(Message m) => peer.CallAsync(m);
            Task B(Open m) => peer.CallAsync(m);
            Task C(IRequest<Reply> m) => peer.CallAsync(timeout: TimeSpan.Zero, request: m);
            Task D<T>(T m) where T : IRequest<Reply> => peer.CallAsync(m);
            Task E(Message m) => D(m);
        }
        """,
        """
        record Box<T>(T Value) : IRequest<Reply>;
        record Reply;
        class Client(IPeer peer)
        {
            Task A() => peer.CallAsync(new Box<int>(1));
            Task B() => peer.CallAsync(timeout: TimeSpan.Zero, request: new Box<Half>(default)); // <- Box<Half>.Value is a Half
            Task Ask<T>(T value) => peer.CallAsync(new Box<T>(value));
            Task Twice<T>(T value) => Ask<T[]>([value]);
            Task C() => Twice(DateTime.MinValue); // <- Box<DateTime[]>.Value contains a DateTime
        }
        """,
        """
        record First(List<Half> Set); // <- First.Set
        record Second(List<Half> Set); // <- Second.Set
        record Third(List<Half> Set); // <- Third.Set
        record Fourth(List<Half> Set); // <- Fourth.Set
        static class Disks { public static void Keep<T>(this INode node, T state) where T : class => node.Persister.Save(state); }
        class Store<T>(INode node) where T : class { public T? Load() => node.Persister.Load<T>(); }
        class Outer<T> { record Inner(T Value); public void Save(INode node) => node.Keep(new Inner(default!)); }
        class Server(INode node) : Store<Second>(node)
        {
            Outer<Fourth> _outer = new();
            void A() => node.Keep(new First([]));
            void B() { Local(new Third([])); void Local<T>(T state) where T : class => Disks.Keep(node, state); }
        }
        """,
        """
        record Box<T>(T Value); // Helpers that never end.
        class Server(INode node)
        {
            void A<T>(T value) { node.Persister.Save(new Box<T>(value)); A(new Box<T>(value)); A(new List<T>()); }
            void B() => A(1);
        }
        """,
        """
        abstract record Command; // The values for LabCodec.
        record Put(DateTime At) : Command; // <- Put.At is a DateTime
        class Table { public int Size { get; set; } }
        class Machine
        {
            object A() => LabCodec.Encode((1, new Dictionary<(int, string), HashSet<long>>())) ?? LabCodec.Encode("text");
            Command B(byte[] bytes) => LabCodec.Decode<Command>(bytes);
            string C() => LabCodec.EncodeToString(new Table()); // <- The value is a Table, a class that isn't a record
            byte[] D(object value) => LabCodec.Encode(value); // <- The value is an object
            T Read<T>(string text) => LabCodec.Decode<T>(text);
            object E() => Read<List<Half>>(""); // <- The value contains a Half
        }
        """,
        """
        static class LabCodec { public static T Encode<T>(T value) => value; } // A student's own class of that name.
        class Machine { DateTime A() => LabCodec.Encode(DateTime.MinValue); }
        """,
        """
        record Typo(Lisst<int> Log, List<Entyr> More) : IRequest<Replly>; // The compiler reports these.
        class Server(INode node) { void M() { node.Persister.Load<Staet>(); node.Persister.Save(); node.Others[0].CallAsync(); } }
        """,
    ];

    private static readonly Lazy<Corpus> Compiled = new(() => new(new WireTypeAnalyzer(), Pieces, piece => piece));

    [TestCaseSource(nameof(Pieces))]
    public void Each_problem_is_reported_once_at_its_line(string piece) => MarkedLines.Check(piece, Compiled.Value.Warnings(piece));

    [Test]
    public void A_warning_is_not_an_error_and_may_be_suppressed()
    {
        var errors = StudentCompiler.Errors(("A.cs", $"using Labs.Framework;\n{Pieces[0]}\n#pragma warning disable LABS007"));

        Assert.That(errors.SelectMany(found => found), Is.Empty);
    }
}
