using System.Text;
using Labs.Grader.Submissions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Labs.Grader.Classes;

/// <summary>Reads the authors and the time of each submission from the YAML file in an export of the platform Gradescope.</summary>
/// <remarks>
/// <para>The export's folders are only numbered, and this file says whose they are. The part that matters looks like this:</para>
/// <code>
/// submission_7:
///   :submitters:
///   - :name: Ana Rivera
///     :sid: '4006831'
///     :email: ana@uni.example
///   :created_at: 2026-10-15 23:59:59.123456789 -07:00
/// </code>
/// <para>The file also has the full results of every earlier attempt, and can be hundreds of megabytes long. So it is read as a stream of
/// parser events, and never loaded whole. Each helper that takes the parser must consume exactly one YAML value, even if that value has an
/// unexpected shape, or else the rest of the file is misread.</para>
/// </remarks>
internal static class GradescopeMetadata
{
    /// <summary>The file's name.</summary>
    public const string FileName = "submission_metadata.yml";

    /// <summary>Reads the authors and the time of each submission, with the name of its folder.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static IReadOnlyList<(string Folder, IReadOnlyList<Person> Authors, Moment? At)> Read(SourceEntry file)
    {
        var found = new List<(string, IReadOnlyList<Person>, Moment?)>();
        try
        {
            using var text = new StreamReader(file.Length == 0 ? Stream.Null : file.Open(), bufferSize: 64 * 1024);
            var parser = new Parser(text);
            parser.Consume<StreamStart>();
            if (!parser.TryConsume<DocumentStart>(out _)) return found;
            foreach (string folder in Keys(parser))
            {
                var (authors, at) = Submission(parser);
                found.Add((folder, authors, at));
            }

            return found;
        }
        catch (YamlException error)
        {
            throw new InputException($"{FileName}, line {error.Start.Line}: {error.Message.TrimEnd('.')}; export the submissions again");
        }
        catch (Exception error) when (error is InvalidDataException or FormatException or InvalidOperationException)
        {
            throw new InputException($"{FileName} can't be read ({error.Message}); export the submissions again");
        }
    }

    private static (List<Person> Authors, Moment? At) Submission(Parser parser)
    {
        var (authors, at) = (new List<Person>(), default(Moment));
        foreach (string key in Keys(parser))
        {
            if (key == "submitters" && parser.TryConsume<SequenceStart>(out _))
            {
                while (!parser.TryConsume<SequenceEnd>(out _)) authors.Add(AuthorFrom(Texts(parser)));
            }
            else if (key == "created_at")
            {
                // The time is usually a scalar. But Ruby on Rails, which wrote the file, may write a time with a zone as a mapping with the
                // key 'utc'. In YAML, a time without a zone is in UTC.
                at = Moment.TryParse(parser.Accept<MappingStart>(out _) ? Texts(parser)["utc"].FirstOrDefault("") : Text(parser));
                if (at is { Zone: null }) at = at with { Zone = NodaTime.DateTimeZone.Utc };
            }
            else
            {
                parser.SkipThisAndNestedEvents();
            }
        }

        return (authors, at);
    }

    private static Person AuthorFrom(ILookup<string, string> fields) => new(
        fields["name"].FirstOrDefault(""),
        [new(IdKind.Email, fields["email"].FirstOrDefault("")), new(IdKind.Number, fields["sid"].FirstOrDefault(""))]);

    // Yields the keys of a mapping, without the colon that Ruby writes before them. The caller must consume each key's value before it asks
    // for the next key. A value that is not a mapping is skipped, and yields no keys.
    private static IEnumerable<string> Keys(Parser parser)
    {
        if (!parser.TryConsume<MappingStart>(out _))
        {
            parser.SkipThisAndNestedEvents();
            yield break;
        }

        while (!parser.TryConsume<MappingEnd>(out _)) yield return Text(parser).TrimStart(':');
    }

    // Reads a mapping of scalars. The lookup tolerates repeated and missing keys. Keys is lazy, so keys and values are read in turn.
    private static ILookup<string, string> Texts(Parser parser) => Keys(parser).ToLookup(key => key, _ => Text(parser));

    // Returns a scalar's text, or "" for YAML's null and for a value that is not a scalar.
    private static string Text(Parser parser)
    {
        if (!parser.TryConsume<Scalar>(out var scalar))
        {
            parser.SkipThisAndNestedEvents();
            return "";
        }

        // A text outside ASCII, such as a Chinese name, may be written as Base64 with the tag '!binary'.
        if (!scalar.Tag.IsEmpty && scalar.Tag.Value.EndsWith("binary", StringComparison.Ordinal))
            return Encoding.UTF8.GetString(Convert.FromBase64String(scalar.Value));
        return scalar is { Style: ScalarStyle.Plain, Value: "~" or "null" } ? "" : scalar.Value.Trim();
    }
}
