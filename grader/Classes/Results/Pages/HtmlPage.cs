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

/// <summary>Renders Liquid templates, with the Fluid library, into self-contained HTML pages that open without a server.</summary>
/// <remarks>
/// <para>Templates, styles and scripts are embedded resources. <c>page.liquid</c> is the frame of every page, and inlines the style and the
/// script.</para>
/// <para>The pages show text that students control, such as names and error messages, so all strings in a model are escaped. As a second
/// defense, the frame's content security policy allows only the script with the expected hash. Never pass a student's text to
/// <see cref="Unescaped"/>.</para>
/// </remarks>
internal static class HtmlPage
{
    private static readonly FluidParser Parser = new();
    private static readonly ConcurrentDictionary<string, IFluidTemplate> Templates = new();

    // The default encoder would also escape all non-ASCII letters.
    private static readonly HtmlEncoder Encoder = HtmlEncoder.Create(UnicodeRanges.All);

    // In strict mode, an unknown variable or filter is an error instead of empty output. PlainText.Lines makes each string printable, and
    // shortens it if it is very long.
    private static readonly TemplateOptions Options = new TemplateOptionsBuilder()
        .WithStrictVariables(true)
        .WithStrictFilters(true)
        .AddValueConverter(value => value is string text ? StringValue.Create(PlainText.Lines(text)) : null)
        .Build();

    /// <summary>Returns the HTML of a complete page.</summary>
    /// <param name="template">The name of the template for the page's content, without <c>.liquid</c>.</param>
    /// <param name="model">An object whose properties the template reads.</param>
    /// <param name="script">The file name of an embedded script; null for no script.</param>
    public static string RenderPage(string title, string template, object model, string? script = null)
    {
        string code = script is null ? "" : ReadResource(script);
        return Render("page", new
        {
            Title = title,
            Style = Unescaped(ReadResource("pages.css")),
            Content = Unescaped(Render(template, model)),
            HasScript = script is not null,
            Script = Unescaped(code),
            ScriptHash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(code))),
        });
    }

    /// <summary>Returns the relative URL of a file in a subfolder. Only the name of the folder is escaped.</summary>
    public static string Link(string folder, string file) => $"{Uri.EscapeDataString(folder)}/{file}";

    private static FluidValue Unescaped(string markup) => StringValue.Create(markup, encode: false);

    private static string Render(string template, object model) =>
        Templates.GetOrAdd(template, name => Parser.Parse(ReadResource($"{name}.liquid")))
            .Render(new TemplateContext(model, Options), Encoder);

    private static string ReadResource(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        // Browsers normalize line endings before they hash a script for the content security policy, so our hash must do the same.
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
