using System.Text;
using System.Text.Json;
using CsCheck;
using Labs.Checking;
using Labs.Grader.Running;

namespace Labs.Grader.Tests;

/// <summary>Checks properties of the readers of histories on generated files.</summary>
public sealed class HistoryReaderTests
{
    private static readonly Gen<string> Texts =
        Gen.OneOf("a", "\"", "\\", "\n", ";", "}", "é", "张", "😀", " ").Array[0, 4].Select(string.Concat);

    // Each operation has its own client, and returns after the next one is called, or never.
    private static readonly Gen<Operation[]> Histories =
        Gen.Select(Gen.OneOf(OperationKind.Read, OperationKind.Write, OperationKind.Cas), Texts, Texts.Null(), Texts.Null(), Gen.Bool)
            .Array[1, 8]
            .Select(drawn => drawn.Select((one, i) =>
                new Operation(i, one.Item1, one.Item2, 10 * i, one.Item5 || one.Item1 == OperationKind.Read ? (10 * i) + 15 : null)
                {
                    Value = one.Item3,
                    Expected = one.Item1 == OperationKind.Cas ? one.Item4 : null,
                }).ToArray());

    private static readonly Gen<string> Formats = Gen.OneOf("labs", "edn", "json");
    private static readonly Gen<string> Encodings = Gen.OneOf("utf-8", "utf-16", "utf-16BE");

    [TestCase("\"labs-history/2\"", true)]
    [TestCase("\"csv\"", true)]
    [TestCase("{\"own\":1}", true)]
    [TestCase("\"labs-history/3\"", false)]
    public void Only_a_later_format_of_Labs_is_refused(string format, bool isRead)
    {
        string line = $$"""{"format":{{format}},"client":0,"op":"write","value":"a","call":1,"return":2}""";
        var text = HistoryText.Of("history", Encoding.UTF8.GetBytes(line));

        Assert.That(
            () => HistoryFile.Read(text, SequentialModel.Register, CancellationToken.None),
            isRead ? Throws.Nothing : Throws.TypeOf<InputException>().With.Message.Contains("a later release"));
    }

    [Test]
    public void A_written_history_is_read_back() => Seeded.Check(Gen.Select(Histories, Formats, Encodings), given =>
    {
        var (operations, format, encoding) = given;
        var text = HistoryText.Of("h", Encoding.GetEncoding(encoding).GetBytes("\uFEFF" + Write(operations, format)));

        var read = HistoryFile.Read(text, SequentialModel.Register, CancellationToken.None);

        Assert.That(read.History.Operations, Is.EquivalentTo(operations));
        Assert.That(text.Model(), Is.EqualTo("register"));
    });

    [Test]
    public void A_damaged_history_is_read_or_refused_with_a_line()
    {
        var files = Gen.OneOf(
            Gen.Select(Histories, Formats, Write),
            Gen.Const("""{"client":1,"txn":[["read","x",[1]],["append","y",1]],"call":10,"return":20}"""),
            Gen.Const("""[{:process 1 :type :invoke :value [[:r "x" nil]]} #_[1 #a "b"] {:process 1 :type :ok :value [[:r "x" (1 2N)]]}]"""));
        var pieces = Gen.OneOf(
            "", "\"", "\\", "\\ud800", "[", "]", "{", "}", "(", "#", "#_", ";", ":", "\n", "\0", "\u00FF", "nil", "1e99", "-");
        var edits = Gen.Select(Gen.Int[0, 10_000], Gen.Int[0, 5], pieces).Array[1, 3];
        Seeded.Check(Gen.Select(files, edits), given =>
        {
            string damaged = given.Item2.Aggregate(given.Item1, (file, edit) =>
                file[..(edit.Item1 % file.Length)] + edit.Item3 + file[Math.Min((edit.Item1 % file.Length) + edit.Item2, file.Length)..]);
            var text = HistoryText.Of("h", Encoding.Latin1.GetBytes(damaged));

            AssertReadOrRefused(() => text.Model());
            AssertReadOrRefused(() => HistoryFile.Read(text, SequentialModel.Register, CancellationToken.None));
            AssertReadOrRefused(() => text.ParseItems(TransactionReader.Read, TransactionReader.Read, CancellationToken.None).ToList());
        }, count: 1000);
    }

    [TestCase("{:value ", "[")]
    [TestCase("{:value ", "#_")]
    [TestCase("{:value ", "#a ")]
    [TestCase("""{"process":"nemesis"} {"value":""", "[")]
    public void Deep_nesting_is_refused(string start, string level) => Assert.That(
        () => HistoryText.Of("h", Encoding.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(level, 100_000)))).Model(),
        Throws.TypeOf<InputException>());

    private static void AssertReadOrRefused(Func<object?> read)
    {
        try
        {
            read();
        }
        catch (InputException error)
        {
            Assert.That(error.Message, Does.Match(@"\Ah:\d+: .+\z"));
        }
    }

    private static string Write(Operation[] operations, string format)
    {
        if (format == "labs")
        {
            var stream = new MemoryStream();
            using (var writer = new HistoryWriter(stream, SequentialModel.Register))
                foreach (var operation in operations) writer.Write(operation);
            return Encoding.UTF8.GetString(stream.ToArray());
        }

        bool isEdn = format == "edn";
        var events = operations.Select(operation => (Time: (long?)operation.Call, Type: "invoke", operation))
            .Concat(operations.Select(operation => (Time: operation.Return, Type: "ok", operation)))
            .Where(one => one.Time is not null)
            .OrderBy(one => one.Time)
            .Select(one => (one.Time, one.Type, one.operation.Client, F: Name(one.operation), Value: Value(one.operation)));
        return string.Join('\n', events.Select(one => isEdn
            ? $"{{:process {one.Client}, :type :{one.Type}, :f :{one.F}, :value {one.Value}, :time {one.Time}}}"
            : $$"""{"process":{{one.Client}},"type":"{{one.Type}}","f":"{{one.F}}","value":{{one.Value}},"time":{{one.Time}}}"""));

        string Name(Operation operation) => operation.Kind.ToString().ToLowerInvariant();

        string Value(Operation operation) => operation.Kind == OperationKind.Cas
            ? $"[{Quote(operation.Key)},[{Quote(operation.Expected)},{Quote(operation.Value)}]]"
            : $"[{Quote(operation.Key)},{Quote(operation.Value)}]";

        string Quote(string? text) =>
            !isEdn ? JsonSerializer.Serialize(text) : text is null ? "nil" : $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
    }
}
