namespace Labs.Checking.Tests;

/// <summary>Tests which histories are legal for keys with get, put and append.</summary>
public sealed class KvTests
{
    [TestCase("0 0..1 get ''", TestName = "A_missing_key_reads_as_empty")]
    [TestCase("0 0..1 put a\n1 2..3 get a", TestName = "A_get_sees_the_put_before_it")]
    [TestCase("0 0..9 put a\n1 2..3 get ''\n1 4..5 get a", TestName = "A_put_takes_effect_at_some_instant_while_it_runs")]
    [TestCase("0 0..5 put a\n1 5..6 get ''", TestName = "An_operation_called_at_the_instant_another_returns_is_concurrent")]
    [TestCase("0 0..9 append a\n1 0..9 append b\n2 10..11 get ba", TestName = "Concurrent_appends_take_effect_in_any_order")]
    [TestCase("0 0..1 put a\n1 2.. append b\n2 3..4 get a\n2 5..6 get ab", TestName = "An_append_that_never_returned_may_take_effect_late")]
    [TestCase("0 0..1 put a\n1 2.. put b\n2 3..4 get a", TestName = "A_put_that_never_returned_may_have_no_effect")]
    [TestCase("0 0.. put a\n0 5.. put b\n1 6..7 get a\n1 8..9 get b", TestName = "A_client_may_continue_after_a_put_that_never_returned")]
    [TestCase("0 0.. put a\n0 5.. put b\n1 6..7 get b\n1 8..9 get a", TestName = "An_abandoned_put_may_take_effect_after_the_next_one")]
    [TestCase("0 0.. get\n1 1..2 put a", TestName = "A_get_that_never_returned_is_ignored")]
    [TestCase(
        "0 0..9 put a\n1 0..9 put b\n2 0..9 append c\n3 10..11 get ac\n3 12..13 get ac",
        TestName = "A_get_shows_which_concurrent_put_an_append_followed")]
    public void Legal(string lines) => HistoryText.Expect(CheckVerdict.Ok, SequentialModel.Kv, lines);

    [TestCase("0 0..1 put a\n1 2..3 put b\n2 4..5 get a", TestName = "A_stale_read_is_illegal")]
    [TestCase("0 0..1 append a\n1 2..3 append b\n2 4..5 get b", TestName = "A_lost_append_is_illegal")]
    [TestCase("0 0..9 append a\n1 0..9 append b\n2 10..11 get a", TestName = "A_lost_concurrent_append_is_illegal")]
    [TestCase("0 0..1 get a\n1 2..3 put a", TestName = "A_read_of_a_later_put_is_illegal")]
    [TestCase("0 0..1 get a\n1 2.. put a", TestName = "A_read_of_a_later_put_that_never_returned_is_illegal")]
    [TestCase("0 0..9 put a\n1 1..2 get a\n1 3..4 get ''", TestName = "A_value_that_disappears_again_is_illegal")]
    [TestCase("0 0.. put a\n1 1..2 get a\n1 3..4 put b\n1 5..6 get a", TestName = "A_put_that_never_returned_takes_effect_at_most_once")]
    [TestCase("0 0..9 append a\n1 0..9 append b\n2 10..11 get ab\n3 12..13 get ba", TestName = "Gets_must_agree_on_the_order_of_appends")]
    [TestCase("0 0..1 append a\n1 2..3 get aa", TestName = "An_append_that_takes_effect_twice_is_illegal")]
    [TestCase("0 0..1 get nothing", TestName = "A_read_of_a_value_that_was_never_written_is_illegal")]
    public void Illegal(string lines) => HistoryText.Expect(CheckVerdict.Illegal, SequentialModel.Kv, lines);
}
