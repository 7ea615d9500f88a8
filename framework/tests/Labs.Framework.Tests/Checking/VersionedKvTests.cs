namespace Labs.Checking.Tests;

/// <summary>Tests which histories are legal for keys with versions.</summary>
public sealed class VersionedKvTests
{
    [TestCase("0 0..1 get nokey", TestName = "A_key_does_not_exist_at_first")]
    [TestCase("0 0..1 put a 0\n0 2..3 get a 1", TestName = "A_put_with_version_0_creates_version_1")]
    [TestCase("0 0..1 put a 3 nokey\n0 2..3 get nokey", TestName = "A_put_to_a_missing_key_does_nothing")]
    [TestCase("0 0..1 put a 0\n0 2..3 put b 0 version\n0 4..5 get a 1", TestName = "A_key_is_created_only_once")]
    [TestCase("0 0..9 put a 0\n1 0..9 put b 1\n2 10..11 get b 2", TestName = "A_put_may_replace_the_version_of_a_concurrent_put")]
    [TestCase("0 0..9 put a 0\n1 0..9 put b 0 version\n2 10..11 get a 1", TestName = "Only_one_of_two_concurrent_puts_creates_a_key")]
    [TestCase("0 0..1 put a 0 maybe\n1 2..3 get a 1", TestName = "A_maybe_put_may_have_taken_effect")]
    [TestCase("0 0..1 put a 0 maybe\n1 2..3 get nokey", TestName = "A_maybe_put_may_have_had_no_effect")]
    [TestCase("0 0..1 put a 0\n1 2..3 put b 1 maybe\n2 4..5 put c 1\n2 6..7 get c 2", TestName = "A_maybe_put_may_lose_to_a_later_put")]
    [TestCase("0 0.. put a 0\n1 1..2 get nokey\n1 3..4 get a 1", TestName = "A_put_that_never_returned_may_take_effect_later")]
    [TestCase("0 0..10 put a 0 maybe\n1 1..20 put a 0\n2 5..6 get a 1", TestName = "A_put_may_take_effect_before_an_equal_maybe_put")]
    public void Legal(string lines) => HistoryText.Expect(CheckVerdict.Ok, SequentialModel.VersionedKv, lines);

    [TestCase("0 0..1 put a 0\n0 2..3 get a 2", TestName = "A_read_of_a_version_that_never_existed_is_illegal")]
    [TestCase("0 0..1 put a 0\n0 2..3 put b 1\n1 4..5 get a 1", TestName = "A_read_of_an_old_version_is_illegal")]
    [TestCase("0 0..1 put a 0\n0 2..3 put b 1\n1 4..5 get a 2", TestName = "An_old_value_with_the_new_version_is_illegal")]
    [TestCase("0 0..1 put a 0\n1 2..9 put b 1\n2 2..9 put c 1", TestName = "Two_successful_puts_of_the_same_version_are_illegal")]
    [TestCase("0 0..1 get a 1\n1 2..3 put a 0", TestName = "A_read_of_a_version_before_its_put_is_illegal")]
    [TestCase("0 0..1 put a 0\n1 2..3 put b 1 version", TestName = "A_refused_put_of_the_right_version_is_illegal")]
    [TestCase("0 0..1 put a 0\n1 2..3 put b 7 nokey", TestName = "A_missing_key_error_for_an_existing_key_is_illegal")]
    [TestCase("0 0..1 put a 2 version", TestName = "A_version_error_for_a_missing_key_is_illegal")]
    [TestCase("0 0..1 put a 0 maybe\n1 2..3 get nokey\n1 4..5 get a 1", TestName = "A_maybe_put_cannot_take_effect_after_its_return")]
    [TestCase("0 0..1 put a 0 maybe\n1 2..3 put b 0\n1 4..5 get a 1", TestName = "A_maybe_put_cannot_create_a_key_that_another_created")]
    public void Illegal(string lines) => HistoryText.Expect(CheckVerdict.Illegal, SequentialModel.VersionedKv, lines);
}
