extern alias wire;

using System.Text.RegularExpressions;
using WireEllipsis = wire::Labs.Wire.Ellipsis;

namespace Labs.Wire.Tests;

public sealed class EllipsisTests
{
    private const string Number = "-639028265228960478";

    private static readonly string[] Leaves = [Number, "null", "'('", "\"a]\"", """ "a long \"text\", with (, [ and \\ in it" """.Trim()];

    [TestCase("Put { Keys = [1000, 2000, 3000, 4000], Id = 7 }", "Put { Keys = [1000, ...], ... }")]
    [TestCase("Put { Id = 7, Stamp = 639028265228960478 }", "Put { Id = 7, ... }")]
    [TestCase("Put { Text = \"a text that is far too long\" }", "Put { Text = \"a text t...\", ... }")]
    public void The_end_is_cut_between_items_or_in_a_text(string text, string cut) =>
        Assert.That(WireEllipsis.AtEnd(text, 33), Is.EqualTo(cut));

    [TestCase("[1000, 2000, 3000, 4000, 5000]", "[1000, ..., 5000]")]
    [TestCase("\"a text that is far too long\"", "\"a text ...oo long\"")]
    [TestCase("170141183460469231731687303715884105727", "170141183460469231731687303715884105727")]
    public void The_middle_is_cut_between_items_or_in_a_text(string text, string cut) =>
        Assert.That(WireEllipsis.InMiddle(text, 8, 8), Is.EqualTo(cut));

    [Test]
    public void Any_cut_value_is_shorter_and_closed_and_has_whole_numbers()
    {
        var random = new Random(1);
        for (int round = 0; round < 1000; round++)
        {
            string whole = Draw(random, depth: 3);
            int length = random.Next(5, 100);
            foreach (string cut in new[] { WireEllipsis.AtEnd(whole, length), WireEllipsis.InMiddle(whole, length, length / 2) })
            {
                Assert.That(cut, Is.EqualTo(whole).Or.Length.LessThan(whole.Length));
                Assert.That(cut.Replace(Number, "", StringComparison.Ordinal), Does.Not.Match(@"[\d-]"), cut);
                Assert.That(Unmatched(cut), Is.Empty, cut);
            }
        }
    }

    [Test]
    public void Any_text_can_be_cut()
    {
        var random = new Random(1);
        for (int round = 0; round < 1000; round++)
        {
            string text = random.GetString("([{}])\"'\\, u1\n", random.Next(200));

            Assert.That(WireEllipsis.AtEnd(text, 40), Has.Length.AtMost(40), text);
            Assert.That(WireEllipsis.InMiddle(text, 20, 20), Has.Length.AtMost(45), text);
        }
    }

    private static string Draw(Random random, int depth)
    {
        if (depth == 0 || random.Next(4) == 0)
            return Leaves[random.Next(Leaves.Length)];
        string items = string.Join(", ", Enumerable.Range(0, random.Next(5)).Select(_ => Draw(random, depth - 1)));
        string[] forms = [$"[{items}]", $"({items})", $"{{{items}}}", $"Put {{ Value = {items} }}"];
        return forms[random.Next(forms.Length)];
    }

    // Returns the quotes and brackets that have no partner.
    private static string Unmatched(string text)
    {
        string marks = Without(text, """'.'|"(?:[^"\\]|\\.)*"|[^"'()\[\]{}]""");
        for (int depth = 0; depth < 3; depth++)
            marks = Without(marks, @"\(\)|\[\]|\{\}");
        return marks;
    }

    private static string Without(string text, string pattern) =>
        Regex.Replace(text, pattern, "", RegexOptions.None, TimeSpan.FromMinutes(1));
}
