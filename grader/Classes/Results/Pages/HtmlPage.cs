using System.Collections.Concurrent;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;
using Fluid;
using Fluid.Values;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Fills Liquid templates to make HTML pages that need no server and load no other files.</summary>
/// <remarks>All text of a model is escaped, and only the page's own script can run.</remarks>
internal static class HtmlPage
{
    private static readonly FluidParser Parser = new();
    private static readonly ConcurrentDictionary<string, IFluidTemplate> Templates = new();
    private static readonly HtmlEncoder Encoder = HtmlEncoder.Create(UnicodeRanges.All);

    private static readonly TemplateOptions Options = new TemplateOptionsBuilder()
        .WithStrictVariables(true)
        .WithStrictFilters(true)
        .AddValueConverter(value => value is string text ? StringValue.Create(PlainText.Lines(text)) : null)
        .Build();

    /// <summary>Writes a page.</summary>
    /// <param name="template">The name of the template for the page's content, without <c>.liquid</c>.</param>
    /// <param name="model">An object whose properties the template reads.</param>
    /// <param name="script">The name of the script's file; null for no script.</param>
    public static string Write(string title, string template, object model, string? script = null)
    {
        string code = script is null ? "" : Resource(script);
        return Render("page", new
        {
            Title = title,
            Style = Markup(Resource("pages.css")),
            Content = Markup(Render(template, model)),
            HasScript = script is not null,
            Script = Markup(code),
            ScriptHash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(code))),
        });
    }

    /// <summary>Returns the URL of a file in a subfolder.</summary>
    public static string Link(string folder, string file) => $"{Uri.EscapeDataString(folder)}/{file}";

    private static FluidValue Markup(string markup) => StringValue.Create(markup, encode: false);

    private static string Render(string template, object model) =>
        Templates.GetOrAdd(template, name => Parser.Parse(Resource($"{name}.liquid"))).Render(new TemplateContext(model, Options), Encoder);

    private static string Resource(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        // Browsers normalize line ends before they calculate the hash for the content security policy.
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
