using System.Text;
using Labs.Checking;
using Labs.Grader.Running;

namespace Labs.Grader.Tests;

/// <summary>Tests the output and the exit status of the command <c>history</c>.</summary>
public sealed class HistoryTests
{
    private static readonly string[] Legal =
    [
        """{"client":0,"key":"x","op":"put","value":"a","call":10,"return":25,"ok":true}""",
        "",
        """{"client":1,"key":"x","op":"get","value":null,"call":12,"return":20,"node":7}""",
        """{"client":2,"key":"x","op":"append","value":1,"call":22}""",
        """{"client":1,"key":"y","op":"get","value":"","call":30,"return":41}""",
        """{"client":2,"key":"x","op":"get","value":"a1","call":30,"return":41}""",
    ];

    private const string OnePerLine =
        """write one operation on each line, such as {"client":0,"key":"x","op":"get","value":"a","call":1,"return":2}""";

    private static readonly TestCaseData[] Mistakes =
    [
        Mistake("kv", $"this is not a JSON object; {OnePerLine}", "[1]"),
        Mistake("kv", $"this is not a JSON object ('}}' is an invalid start of a value); {OnePerLine}", """{"client":}"""),
        Mistake("kv", "op is missing", """{"client":0,"key":"x","call":1}"""),
        Mistake("kv", "kv has no op 'putt'; did you mean 'put'?", """{"client":0,"key":"x","op":"putt","value":"a","call":1}"""),
        Mistake("kv", "kv has no op 'cas'; choose from get, put, append", """{"client":0,"key":"x","op":"cas","value":"a","call":1}"""),
        Mistake("kv", "client is missing", """{"key":"x","op":"put","value":"a","call":1}"""),
        Mistake("kv", "key is missing", """{"client":0,"op":"put","value":"a","call":1}"""),
        Mistake("kv", "call is missing", """{"client":0,"key":"x","op":"put","value":"a"}"""),
        Mistake("kv", "call is not a whole number", """{"client":0,"key":"x","op":"put","value":"a","call":"1"}"""),
        Mistake("kv", "call is 1.5, which is not a 64-bit whole number; write it without a decimal point or exponent", """{"client":0,"key":"x","op":"put","value":"a","call":1.5}"""),
        Mistake(
            "kv",
            "return is 9223372036854775808, which is not a 64-bit whole number; write it without a decimal point or exponent",
            """{"client":0,"key":"x","op":"put","value":"a","call":1,"return":9223372036854775808}"""),
        Mistake("kv", "kv has no op 'p\\u{a}'; choose from get, put, append", """{"client":0,"key":"x","op":"p\n","value":"a","call":1}"""),
        Mistake("kv", "the field 'call' occurs twice", """{"client":0,"key":"x","op":"put","value":"a","call":1,"call":2}"""),
        Mistake("kv", "value is missing", """{"client":0,"key":"x","op":"put","call":1}"""),
        Mistake("kv", "value is null", """{"client":0,"key":"x","op":"put","value":null,"call":1}"""),
        Mistake("kv", "value is not a string or null", """{"client":0,"key":"x","op":"put","value":[],"call":1}"""),
        Mistake(
            "kv",
            "value is not valid text: it contains bytes that are not UTF-8, or half of a surrogate pair",
            """{"client":0,"key":"x","op":"put","value":"\ud800","call":1}"""),
        Mistake("kv", "value is missing, although the operation returned", """{"client":0,"key":"x","op":"get","call":1,"return":2}"""),
        Mistake("kv", "it returned at 1, before its call at 2; take both times from a single clock that never goes back", """{"client":0,"key":"x","op":"put","value":"a","call":2,"return":1}"""),
        Mistake(
            "kv",
            "ok can't be false for a put; remove the line if the operation certainly did not happen, or remove return if that is unknown",
            """{"client":0,"key":"x","op":"put","value":"a","call":1,"return":2,"ok":false}"""),
        Mistake("kv", "kv has no result 'maybe', only 'ok'", """{"client":0,"key":"x","op":"put","value":"a","call":1,"return":2,"result":"maybe"}"""),
        Mistake("list-append", "txn is missing", """{"client":0,"call":1}"""),
        Mistake("list-append", "txn is not a list of steps", """{"client":0,"txn":"x","call":1}"""),
        Mistake(
            "list-append",
            "txn is not valid text: it contains half of a surrogate pair",
            """{"client":0,"txn":[["append","\ud83d",1]],"call":1}"""),
        Mistake(
            "list-append",
            "txn has too many lists inside each other",
            $$"""{"client":0,"txn":{{new string('[', 70)}}{{new string(']', 70)}},"call":1}"""),
        Mistake(
            "list-append",
            """step 2 of txn must be ["append", KEY, NUMBER] or ["read", KEY, [NUMBER, ...]], not ["put","x",1]""",
            """{"client":0,"txn":[["append","x",1],["put","x",1]],"call":1}"""),
        Mistake("register", "expected is missing", """{"client":0,"op":"cas","value":"a","call":1,"return":2}"""),
        Mistake("sessions", "version is missing", """{"client":0,"key":"x","op":"put","value":"a","call":1,"return":2}"""),
        Mistake("versioned-kv", "version is missing", """{"client":0,"key":"x","op":"put","value":"a","call":1}"""),
        Mistake(
            "register",
            "ok is false, but the result is 'ok'; remove the wrong one",
            """{"client":0,"op":"cas","expected":"a","value":"b","call":1,"return":2,"ok":false,"result":"ok"}"""),
        Mistake(
            "versioned-kv",
            "ok is false; add the result of the put: no-key, version or maybe",
            """{"client":0,"key":"x","op":"put","value":"a","version":1,"call":1,"return":2,"ok":false}"""),
        Mistake(
            "versioned-kv",
            "ok is false, but the result is 'ok'; remove the wrong one",
            """{"client":0,"key":"x","op":"put","value":"a","version":1,"call":1,"return":2,"ok":false,"result":"ok"}"""),
        Mistake(
            "versioned-kv",
            "a get can't have the result 'maybe', only 'ok' or 'no-key'",
            """{"client":0,"key":"x","op":"get","value":"a","version":1,"call":1,"return":2,"result":"maybe"}"""),
        Mistake(
            "versioned-kv",
            "the version of a get that found the key must be at least 1; if it found no key, its result must be 'no-key'",
            """{"client":0,"key":"x","op":"get","value":"a","version":0,"call":1,"return":2}"""),
        Mistake(
            "versioned-kv",
            "unknown result 'nokey'; did you mean 'no-key'?",
            """{"client":0,"key":"x","op":"put","value":"a","version":1,"call":1,"result":"nokey"}"""),
        Mistake(
            "versioned-kv",
            "-1 is not a version; versions start at 0, for a key that doesn't exist",
            """{"client":0,"key":"x","op":"put","value":"a","version":-1,"call":1}"""),
        Mistake(
            "versioned-kv",
            "unknown result 'nokey'; did you mean 'no-key'?",
            """{"client":0,"key":"x","op":"put","value":"a","version":1,"call":1,"return":2,"result":"nokey"}"""),
    ];

    [Test]
    public void A_linearizable_history_ends_with_status_0()
    {
        var outcome = Check("kv", Legal);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Match("^OK: 5 operations on 2 keys, linearizable as kv; 2 configurations in [0-9.]+ s.\n$"));
    }

    [Test]
    public void An_illegal_history_ends_with_status_1_and_the_evidence()
    {
        var outcome = Check("kv", [.. Legal, """{"client":0,"key":"x","op":"get","value":"a","call":45,"return":50}"""]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.StartWith("ILLEGAL: 6 operations on 2 keys, not linearizable as kv: 1 key without a legal order; "));
        Assert.That(outcome.Output.Split('\n')[1..^1], Is.EqualTo([
            "Key \"x\": the longest legal order up to 50 has 4 operations:",
            "  line 3: client 1 got \"\" from \"x\", 12 to 20",
            "  line 1: client 0 put \"a\" in \"x\", 10 to 25",
            "  line 4: client 2 appended \"1\" to \"x\", called at 22 and never returned",
            "  line 6: client 2 got \"a1\" from \"x\", 30 to 41",
            "Then the key holds \"a1\". No legal order continues with:",
            "  line 7: client 0 got \"a\" from \"x\", 45 to 50",
        ]));
    }

    [Test]
    public void A_check_that_reaches_its_time_limit_ends_with_status_4()
    {
        var outcome = Check("register", [.. HardHistory()], "--time-limit", "1");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((4, "")));
        Assert.That(outcome.Output, Does.StartWith("UNKNOWN: ").And.EndsWith("Key \"\": out of time.\n"));
    }

    [Test]
    public void Registers_need_no_key_and_versioned_operations_have_results()
    {
        var register = Check("register", [
            """{"client":0,"op":"cas","expected":null,"value":"a","call":1,"return":2}""",
            """{"client":0,"op":"cas","expected":null,"value":"b","call":3,"return":4,"ok":false}""",
            """{"client":0,"op":"read","value":"a","call":5,"return":6}""",
        ]);
        var versions = Check("versioned-kv", [
            """{"client":0,"key":"x","op":"get","call":1,"return":2,"result":"no-key"}""",
            """{"client":0,"key":"x","op":"put","value":"a","version":1,"call":3,"return":4,"result":"no-key"}""",
            """{"client":0,"key":"x","op":"put","value":"a","version":0,"call":5,"return":6,"result":"maybe"}""",
            """{"client":0,"key":"x","op":"get","value":"a","version":1,"call":7,"return":8}""",
        ]);

        Assert.That((register.Status, register.Error), Is.EqualTo((0, "")));
        Assert.That((versions.Status, versions.Error), Is.EqualTo((0, "")));
    }

    [Test]
    public void Transactions_without_a_legal_order_end_with_status_1_and_the_reasons()
    {
        string[] skew =
        [
            """{"client":1,"txn":[["read","x",[]],["append","y",1]],"call":10,"return":20}""",
            """{"client":2,"txn":[["read","y",[]],["append","x",2]],"call":12,"return":22}""",
        ];

        var whole = Check("list-append", skew);
        var half = Check("list-append", skew[..1]);

        Assert.That((whole.Status, whole.Error), Is.EqualTo((1, "")));
        Assert.That(whole.Output, Does.StartWith("ILLEGAL: 2 transactions, not strictly serializable; "));
        Assert.That(whole.Output, Does.Contain("\n  T2 = line 2: client 2, 12 to 22: read \"y\" = [], append 2 to \"x\"\n"));
        Assert.That((half.Status, half.Error), Is.EqualTo((0, "")));
        Assert.That(half.Output, Does.StartWith("OK: 1 transaction, strictly serializable; "));
    }

    [Test]
    public void A_broken_session_guarantee_ends_with_status_1_and_the_operations()
    {
        string[] talk =
        [
            """{"client":1,"key":"question","op":"put","value":"why?","version":10,"call":10,"return":11}""",
            """{"client":2,"key":"question","op":"get","value":"why?","version":10,"call":20,"return":21}""",
            """{"client":2,"key":"answer","op":"put","value":"because","version":12,"call":30,"return":31}""",
            """{"client":3,"key":"answer","op":"get","value":"because","version":12,"call":40,"return":41}""",
            """{"client":3,"key":"question","op":"get","value":null,"version":0,"call":50,"return":51}""",
        ];

        var whole = Check("sessions", talk);
        var half = Check("sessions", talk[..4]);

        Assert.That((whole.Status, whole.Error), Is.EqualTo((1, "")));
        Assert.That(whole.Output, Does.StartWith("ILLEGAL: 5 operations of 3 sessions, a session guarantee broken; "));
        Assert.That(whole.Output, Does.Contain("\n  line 5: client 3 found no \"question\", 50 to 51\n"));
        Assert.That((half.Status, half.Error), Is.EqualTo((0, "")));
    }

    [Test]
    public void An_unanswered_put_of_a_session_may_take_effect_later()
    {
        using var stream = new MemoryStream();
        using (var writer = new HistoryWriter(stream, ServiceModel.Sessions))
        {
            writer.Write(new Operation(1, OperationKind.Put, "x", 10, 20) { Value = "late", Result = OperationResult.Maybe });
            writer.Write(new Operation(2, OperationKind.Get, "x", 30, 31));
            writer.Write(new Operation(2, OperationKind.Get, "x", 40, 41) { Value = "late", Version = 3 });
        }

        string[] lines = Encoding.UTF8.GetString(stream.ToArray()).TrimEnd('\n').Split('\n');

        Assert.That(Check("sessions", lines).Status, Is.Zero);
        Assert.That(Check("kv", lines).Status, Is.Zero);
    }

    [TestCaseSource(nameof(Mistakes))]
    public void An_invalid_line_ends_with_status_2_its_place_and_the_reason(string model, string expected, string line)
    {
        var outcome = Check(model, ["", line]);

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", $"labs: history.jsonl:2: {expected}\n")));
    }

    [Test]
    public void Bytes_that_are_not_UTF_8_end_with_status_2_and_their_place()
    {
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, "history.jsonl");
        File.WriteAllBytes(path, [.. "{\"client\":0,\"op\":\"put\",\"key\":\""u8, 0xff, .. "\",\"value\":\"a\",\"call\":1}"u8]);

        var outcome = LabsProcess.RunIn(folder.Path, ["history", "history.jsonl", "--model", "kv"]);

        string expected = "labs: history.jsonl:1: key is not valid text: it contains bytes that are not UTF-8, or half of a surrogate pair\n";
        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", expected)));
    }

    [Test]
    public void Concurrent_operations_of_one_client_end_with_status_2_and_both_places()
    {
        var outcome = Check("kv", [
            """{"client":3,"key":"x","op":"put","value":"a","call":10,"return":25}""",
            """{"client":3,"key":"y","op":"put","value":"a","call":24,"return":30}""",
        ]);

        string expected = "labs: history.jsonl:2: client 3 called it at 24, before its operation of 10 to 25 had returned (line 1); "
            + "a client has one operation at a time, so use another client number for concurrent ones\n";
        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", expected)));
    }

    [TestCase("")]
    [TestCase("\n \t\r\n\n")]
    public void A_file_without_operations_is_a_legal_history(string text)
    {
        var outcome = Check("kv", [text]);

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(outcome.Output, Does.StartWith("OK: 0 operations"));
    }

    [Test]
    public void A_folder_instead_of_a_file_ends_with_status_2()
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "histories"));

        var outcome = LabsProcess.RunIn(folder.Path, ["history", "histories", "--model", "kv"]);

        string expected = "labs: histories can't be read: it is a folder; name a file in it\n";
        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", expected)));
    }

    [Test]
    public void UTF_16_a_byte_order_mark_and_CRLF_are_accepted()
    {
        using var folder = new ScratchFolder();
        string text = string.Join("\r\n", Legal);
        File.WriteAllText(Path.Combine(folder.Path, "utf-16.jsonl"), text, Encoding.Unicode);
        File.WriteAllText(Path.Combine(folder.Path, "utf-8.jsonl"), text, new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

        var wide = LabsProcess.RunIn(folder.Path, ["history", "utf-16.jsonl", "--model", "kv"]);
        var read = LabsProcess.RunIn(folder.Path, ["history", "utf-8.jsonl", "--model", "kv"]);

        Assert.That(wide.Output, Does.StartWith("OK: 5 operations"));
        Assert.That((read.Status, read.Error), Is.EqualTo((0, "")));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "On Windows, a named pipe is not a file.")]
    public void A_pipe_is_read_to_its_end()
    {
        using var folder = new ScratchFolder();
        using var labs = StartOnAPipe(folder, out var writer);
        writer.Write(Encoding.UTF8.GetBytes(string.Join('\n', Legal)));
        writer.Dispose();

        Assert.That(labs.End().Status, Is.EqualTo(0));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "On Windows, a named pipe is not a file.")]
    public void An_interrupt_ends_the_wait_for_a_silent_pipe()
    {
        using var folder = new ScratchFolder();
        using var labs = StartOnAPipe(folder, out var writer);
        labs.Send("INT");

        Assert.That(labs.End(), Is.EqualTo(new LabsProcess.Outcome(130, "", "labs: interrupted\n")));
        writer.Dispose();
    }

    [Test]
    public void A_null_field_counts_as_missing_and_a_client_can_be_any_whole_number()
    {
        var outcome = Check("register", [
            """{"client":4611686018427387904,"key":null,"op":"write","value":"a","call":-5,"return":-4,"ok":null,"version":null,"result":null}""",
            """{"client":-1,"op":"read","value":"a","call":-3,"return":9223372036854775807,"\ud800":[[1]]}""",
        ]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
    }

    private static TestCaseData Mistake(string model, string expected, string line) =>
        new TestCaseData(model, expected, line).SetArgDisplayNames(model, line);

    private static LabsProcess.Outcome Check(string model, string[] lines, params string[] more)
    {
        using var folder = new ScratchFolder();
        folder.Write("history.jsonl", string.Join('\n', lines));
        return LabsProcess.RunIn(folder.Path, ["history", "history.jsonl", "--model", model, .. more]);
    }

    private static LabsProcess StartOnAPipe(ScratchFolder folder, out FileStream writer)
    {
        string path = Path.Combine(folder.Path, "pipe");
        Unix.MakePipe(path);
        var labs = LabsProcess.Start(folder.Path, "history", "pipe", "--model", "kv");
        // The pipe opens when both ends are connected.
        writer = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        return labs;
    }

    // Sixty concurrent changes between ten values, all different. The checker must find out whether some order uses all of them.
    private static IEnumerable<string> HardHistory()
    {
        yield return """{"client":99,"op":"write","value":"v0","call":0,"return":1}""";
        for (int i = 0; i < 60; i++)
        {
            string to = $"v{((i * i) + (i / 10)) % 10}";
            yield return $$"""{"client":{{i}},"op":"cas","expected":"v{{i % 10}}","value":"{{to}}","call":2,"return":100}""";
        }
    }
}
