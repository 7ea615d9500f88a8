namespace Labs.Grader.Tests;

public sealed class JepsenTests
{
    private const string Write1 = "{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}";
    private const string Invoke2 = "{:process 1 :type :invoke :f :write :value 2}";
    private const string Read2 = "{:process 2 :type :invoke :f :read :value nil} {:process 2 :type :ok :f :read :value 2}";

    [TestCase(0, $"{Write1} {Invoke2} {Read2}")]
    [TestCase(0, $"[{Invoke2} {{:process 1 :type :info :f :write :value :timed-out}} {Write1} {Read2}]")]
    [TestCase(1, $"({Write1} {Invoke2} {{:process 1 :type :fail :f :write :value 2}} {Read2})")]
    [TestCase(1, $"{Write1} {Read2} {Invoke2}")]
    [TestCase(1, $"; a comment\n{Write1} #_{Invoke2} {Read2}")]
    [TestCase(0, $"{Write1} #_ #'name {Invoke2} {Read2}")]
    [TestCase(0, $"{Write1} {{:process 1 :type :invoke :f :cas :value [1 2]}} {Read2}")]
    [TestCase(1, $"{Write1} {{:process 1 :type :invoke :f :cas :value [3 2]}} {Read2}")]
    [TestCase(1, $"{Write1} {{:process 2 :type :invoke :f :read}} {{:process 2 :type :ok :f :read :value nil}}")]
    [TestCase(0, $$"""#jepsen.history.Op{:process :nemesis :type :info :value [:cut {"n1" #{"n2"} [\] ##Inf] #inst "}\"\u00e9"}]} {{Write1}}""")]
    public void A_history_of_a_register_gets_its_verdict(int status, string text)
    {
        var outcome = Check(text);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, "")));
        Assert.That(outcome.Output, Does.Contain("linearizable as register"));
    }

    [Test]
    public void The_order_of_the_events_counts_and_the_evidence_has_the_lines_of_the_invocations()
    {
        var outcome = Check("""
            [{"process":0,"type":"invoke","f":"write","value":["x",1],"time":100},
             {"process":0,"type":"ok","f":"write","value":["x",1],"time":200},
             {"process":0,"type":"invoke","f":"cas","value":["y",[null,2]],"time":300},
             {"process":1,"type":"invoke","f":"read","value":["x",null],"time":150},
             {"process":1,"type":"ok","f":"read","value":["x",2],"time":400}]
            """);

        Assert.That(outcome.Output, Does.StartWith("ILLEGAL: 3 operations on 2 keys").And.Match("line 4: client 1 .* 301 to 400"));
    }

    [TestCase("nil", 1)]
    [TestCase("[7]", 0)]
    public void Transactions_on_lists_get_their_verdict(string read, int status)
    {
        var outcome = Check($$"""
            {:process 0, :type :invoke, :f :txn, :value [[:append :x 7]]}
            {:process 0, :type :ok, :f :txn, :value [[:append :x 7]]}
            {:process 1, :type :invoke, :f :txn, :value [[:r :x nil]]}
            {:process 1, :type :ok, :f :txn, :value [[:r :x {{read}}]]}
            """);

        Assert.That(outcome.Status, Is.EqualTo(status), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("2 transactions"));
    }

    [TestCase($"{Invoke2}\n{Invoke2}", "2: process 1 invokes an operation before the one in line 1 has completed")]
    [TestCase("{:process 1 :type :ok :f :write :value 2}", "1: process 1 completes an operation that it has not invoked")]
    [TestCase($"[{Write1}\n", "2: the file ends before the list's ']'")]
    [TestCase($"{Write1}\r\n{{:process 1 :value [1", "2: the file ends inside this operation")]
    [TestCase($"{Write1}\n{{:process 1 :type :invoke :f :add :value 2}}", "2: register has no function 'add'; it has read, write, cas")]
    [TestCase($"{Write1}\n{{:process 1 :type :invoke :f :write :value [1 2]}}", "2: either all values must be [KEY VALUE]")]
    [TestCase("{:process 1 :type :invoke :f :txn :value [[:w :x 1]]}", "1: step 1 of txn must be")]
    public void A_mistake_is_named_with_its_line(string text, string expected)
    {
        var outcome = Check(text);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith($"labs: history:{expected}"));
    }

    private static LabsProcess.Outcome Check(string text)
    {
        using var folder = new ScratchFolder();
        folder.Write("history", text);
        return LabsProcess.RunIn(folder.Path, "history", "history");
    }
}
