namespace Labs.Reporting.Tests;

public sealed class PlainTextTests
{
    [TestCase("term 3 has two leaders: servers 0 and 2", "term 3 has two leaders: servers 0 and 2")]
    [TestCase("grün, 三, 🙂", "grün, 三, 🙂")]
    [TestCase("\u001b[2J\u0007\u009b", @"\u{1b}[2J\u{7}\u{9b}")]
    [TestCase("a\r\nb\u2028c", @"a\u{d}\u{a}b\u{2028}c")]
    [TestCase("\u202eright\u200bto\u2066left", @"\u{202e}right\u{200b}to\u{2066}left")]
    [TestCase("say ##[error]no", "say # #[error]no")]
    public void Control_characters_and_runner_commands_in_a_line_are_escaped(string text, string plain) =>
        Assert.That(PlainText.Line(text), Is.EqualTo(plain));

    [Test]
    public void Half_of_a_surrogate_pair_is_escaped() => Assert.That(PlainText.Line('\ud800' + " alone"), Is.EqualTo(@"\u{fffd} alone"));

    [Test]
    public void A_long_line_is_shortened_in_the_middle() =>
        Assert.That(PlainText.Line($"begin {new string('x', 1000)} end", most: 9), Is.EqualTo("begin  ... end"));

    [Test]
    public void Line_breaks_are_kept_and_tabs_become_spaces() => Assert.That(PlainText.Lines("a\r\n\tb\u001b"), Is.EqualTo("a\n b\\u{1b}"));
}
