using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Tests the links that a terminal gets to the sections of a page.</summary>
public sealed class SectionLinkTests
{
    [TestCase("labs/FAILURES.md#toy", "labs/FAILURES.md:1 #toy")]
    [TestCase("see labs/FAILURES.md#never-put. Or labs/FAILURES.md#put", "see labs/FAILURES.md:3 #never-put. Or labs/FAILURES.md:5 #put")]
    [TestCase("labs/FAILURES.md#removed", "labs/FAILURES.md:1 #removed")]
    [TestCase("labs/FAILURES.md:5 #put", "labs/FAILURES.md:5 #put")]
    [TestCase("labs/FAILURES.md", "labs/FAILURES.md")]
    [TestCase("labs/missing/README.md#put", "labs/missing/README.md#put")]
    [TestCase("https://example.org/labs/FAILURES.md#put", "https://example.org/labs/FAILURES.md#put")]
    public void A_link_to_a_section_of_the_course_gets_the_line_of_its_heading(string text, string expected)
    {
        var course = Directory.CreateTempSubdirectory("labs-links-");
        try
        {
            string page = Path.Combine(course.CreateSubdirectory("labs").FullName, "FAILURES.md");
            File.WriteAllText(page, "\ufeff# Toy\r\n\r\n### Never put \r\n\n### `Put`");

            Assert.That(SectionLinks.AddLineNumbers(text, course.FullName), Is.EqualTo(expected));
        }
        finally
        {
            course.Delete(recursive: true);
        }
    }
}
