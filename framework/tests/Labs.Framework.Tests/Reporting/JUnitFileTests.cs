using System.Globalization;
using System.Xml.Linq;

namespace Labs.Reporting.Tests;

/// <summary>Tests the conventions of JUnit's XML that continuous integration expects.</summary>
public sealed class JUnitFileTests
{
    // The rules of junit-10.xsd in Jenkins' xUnit plugin: an element's children, its required attributes and its optional ones.
    private static readonly Dictionary<string, (string Children, string Required, string Optional)> Schema = new()
    {
        ["testsuites"] = ("testsuite", "", "name time tests failures errors"),
        ["testsuite"] = (
            "testsuite properties testcase system-out system-err",
            "name tests failures errors",
            "group time skipped timestamp hostname id package file log url"),
        ["testcase"] = (
            "skipped error failure rerunFailure rerunError flakyFailure flakyError system-out system-err", "name", "time classname group"),
        ["properties"] = ("property", "", ""),
        ["property"] = ("", "name value", ""),
        ["failure"] = ("", "", "type message"),
        ["error"] = ("", "", "type message"),
        ["system-out"] = ("", "", ""),
    };

    [Test]
    public void The_file_follows_the_schema_of_the_xUnit_plugin_for_Jenkins()
    {
        StudentReport[] reports = [Samples.Partial(), Samples.Hostile(), Samples.Refused(), Samples.OutOfBounds(), Samples.Report()];
        foreach (var report in reports)
        {
            foreach (var element in XDocument.Parse(Output.JUnit(report)).Descendants())
            {
                string name = element.Name.LocalName;
                var (children, required, optional) = Schema[name];
                string[] attributes = [.. element.Attributes().Select(attribute => attribute.Name.LocalName)];
                Assert.That(element.Elements().Select(child => child.Name.LocalName).Distinct(), Is.SubsetOf(children.Split(' ')), name);
                Assert.That(Words(required), Is.SubsetOf(attributes), name);
                Assert.That(attributes, Is.SubsetOf(Words(required).Concat(Words(optional))), name);
                if (name.StartsWith("testsuite", StringComparison.Ordinal))
                    Assert.That(element.Attribute("time")!.Value, Does.Match(@"^[0-9]+(\.[0-9]{1,3})?$"));
            }
        }

        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [Test]
    public void Suites_have_the_right_numbers_of_tests_failures_and_errors()
    {
        foreach (var report in (StudentReport[])[Samples.Partial(), Samples.Hostile(), Samples.Refused(), Samples.OutOfBounds()])
        {
            var file = XDocument.Parse(Output.JUnit(report));
            foreach (var counted in file.Descendants().Where(element => element.Name.LocalName is "testsuites" or "testsuite"))
            {
                Assert.That(Number(counted, "tests"), Is.EqualTo(counted.Descendants("testcase").Count()));
                Assert.That(Number(counted, "failures"), Is.EqualTo(counted.Descendants("failure").Count()));
                Assert.That(Number(counted, "errors"), Is.EqualTo(counted.Descendants("error").Count()));
            }
        }
    }

    [Test]
    public void Suites_and_cases_have_names_times_and_messages()
    {
        var file = XDocument.Parse(Output.JUnit(Samples.Partial()));

        Assert.That(file.Root!.Name.LocalName, Is.EqualTo("testsuites"));
        Assert.That(file.Root.Elements("testsuite").Select(suite => suite.Attribute("name")!.Value), Is.EqualTo(["raft.A", "raft.B"]));
        var test = file.Descendants("testcase").ElementAt(1);
        Assert.That(test.Attribute("name")!.Value, Is.EqualTo("Terms rise"));
        Assert.That(test.Attribute("classname")!.Value, Is.EqualTo("raft.A"));
        Assert.That(test.Attribute("time")!.Value, Is.EqualTo("1.5"));
        Assert.That(test.Element("failure")!.Attribute("type")!.Value, Is.EqualTo("safety"));
        Assert.That(test.Element("failure")!.Attribute("message")!.Value, Is.EqualTo("safety: it was lost"));
        Assert.That(test.Element("failure")!.Value, Does.Contain("seed 0x000000000000feed"));
        Assert.That(test.Element("system-out")!.Value, Is.EqualTo("2 of 3 points; 1 failed in 21 trials"));
    }

    [Test]
    public void A_students_text_is_never_parsed_as_XML()
    {
        // XDocument refuses characters that XML 1.0 does not allow.
        var file = XDocument.Parse(Output.JUnit(Samples.Hostile()));

        Assert.That(file.Descendants("script"), Is.Empty);
        Assert.That(file.Descendants("failure").Single().Value, Does.Contain("</failure><script>&amp;"));
    }

    [Test]
    public void The_file_begins_with_the_XML_declaration_without_a_byte_order_mark()
    {
        Assert.That(Output.JUnit(Samples.Partial()), Does.StartWith("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<testsuites"));
    }

    private static int Number(XElement element, string attribute) =>
        int.Parse(element.Attribute(attribute)!.Value, CultureInfo.InvariantCulture);
}
