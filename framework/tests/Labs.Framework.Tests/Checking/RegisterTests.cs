namespace Labs.Checking.Tests;

/// <summary>Tests which histories are legal for registers with read, write and compare-and-set.</summary>
public sealed class RegisterTests
{
    [TestCase("0 0..1 read null", TestName = "A_register_starts_as_null")]
    [TestCase("0 0..1 cas null a\n0 2..3 read a", TestName = "A_register_can_be_set_from_null")]
    [TestCase("0 0..1 write ''\n0 2..3 cas null a refused", TestName = "The_empty_string_is_not_null")]
    [TestCase("0 0..9 cas null a\n1 0..9 cas a b\n2 10..11 read b", TestName = "A_compare_and_set_may_build_on_a_concurrent_one")]
    [TestCase("0 0..9 cas null a\n1 0..9 cas null b refused\n2 10..11 read a", TestName = "Only_one_of_two_competing_updates_succeeds")]
    [TestCase("0 0..1 write a\n1 2..3 cas b c refused\n1 4..5 read a", TestName = "A_refused_compare_and_set_changes_nothing")]
    [TestCase("0 0..1 write a\n1 2.. cas a b\n2 3..4 read b\n2 5..6 cas b a\n2 7..8 read a", TestName = "A_lost_reply_may_hide_a_success")]
    [TestCase("0 0..1 write a\n1 2.. cas b c\n2 3..4 read a", TestName = "A_lost_reply_may_hide_a_refusal")]
    [TestCase("0 0..1 write null\n1 2..3 read null", TestName = "Null_can_be_written")]
    public void Legal(string lines) => HistoryText.Expect(CheckVerdict.Ok, SequentialModel.Register, lines);

    [TestCase("0 0..1 write a\n1 2..3 write b\n2 4..5 read a", TestName = "A_stale_read_of_a_register_is_illegal")]
    [TestCase("0 0..1 write a\n1 2..9 cas a b\n2 2..9 cas a c", TestName = "A_lost_update_is_illegal")]
    [TestCase("0 0..1 read a\n1 2..3 write a", TestName = "A_read_of_a_later_write_is_illegal")]
    [TestCase("0 0..1 write a\n1 2..3 cas a b refused", TestName = "A_refused_compare_and_set_with_the_right_value_is_illegal")]
    [TestCase("0 0..1 write a\n1 2..3 cas b c", TestName = "A_successful_compare_and_set_with_a_wrong_value_is_illegal")]
    [TestCase("0 0.. cas null a\n1 1..2 read b", TestName = "A_compare_and_set_without_a_reply_cannot_write_another_value")]
    [TestCase("0 0..1 cas null null\n0 2..3 read a", TestName = "A_compare_and_set_to_the_same_value_changes_nothing")]
    public void Illegal(string lines) => HistoryText.Expect(CheckVerdict.Illegal, SequentialModel.Register, lines);
}
