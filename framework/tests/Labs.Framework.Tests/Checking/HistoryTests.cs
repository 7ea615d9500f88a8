namespace Labs.Checking.Tests;

/// <summary>Checks that impossible histories are refused.</summary>
public sealed class HistoryTests
{
    [Test]
    public void A_client_has_one_operation_at_a_time()
    {
        var error = Assert.Throws<HistoryException>(() => HistoryText.Parse("1 0..9 put a\n0 0..10 put b\n0 9..12 get b"));

        Assert.That(error!.Message, Is.EqualTo("client 0 called it at 9, before its operation of 0 to 10 had returned"));
        Assert.That((error.Operation, error.Other), Is.EqualTo((2, (int?)1)));
    }

    [Test]
    public void An_operation_cannot_return_before_its_call()
    {
        var error = Assert.Throws<HistoryException>(() => HistoryText.Parse("0 0..9 put a\n1 5..4 put b"));

        Assert.That(error!.Message, Is.EqualTo("it returned at 4, before its call at 5"));
        Assert.That((error.Operation, error.Other), Is.EqualTo((1, (int?)null)));
    }

    [TestCase("0 0..1 cas a b", "kv has no operation cas, only get, put, append")]
    [TestCase("0 0..1 put", "it has no value")]
    [TestCase("0 0.. put", "it has no value")]
    [TestCase("0 0.. append", "it has no value")]
    [TestCase("0 0..1 get a maybe", "a get of kv can't have the result 'maybe'")]
    public void A_model_refuses_invalid_operations_with_a_reason(string line, string expected)
    {
        var error = Assert.Throws<HistoryException>(() => HistoryText.Check(SequentialModel.Kv, line));

        Assert.That(error!.Message, Is.EqualTo(expected));
    }

    [Test]
    public void The_empty_history_is_legal()
    {
        Assert.That(HistoryText.Check(SequentialModel.Kv, "").Verdict, Is.EqualTo(CheckVerdict.Ok));
    }
}
