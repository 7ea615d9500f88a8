using System.Text;
using System.Text.Json;
using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>The result file of an earlier grade, both as a parsed result and as raw JSON.</summary>
/// <remarks>Both forms are needed to verify a file. Parsing recalculates derived values, such as the total score, so a forged total shows
/// only in the JSON.</remarks>
/// <param name="Path">The file's path, for messages.</param>
internal sealed record SavedResult(string Path, JsonElement Json, LabResult Result)
{
    // A member that occurs twice is refused, because different readers of the file could see different values.
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>Reads a result file.</summary>
    /// <exception cref="InputException">The file is not a valid result, or its submission was refused and so has no trials.</exception>
    public static SavedResult Read(UserPath path)
    {
        try
        {
            // The parsers need UTF-8, but an editor or PowerShell may have saved the file in another encoding. ReadText decodes that.
            byte[] content = Encoding.UTF8.GetBytes(InputFile.ReadText(path));
            var result = ResultReader.Read(content);
            var saved = new SavedResult(path.Shown, JsonElement.Parse(content, Strict), result);
            if (result.Refusal is not null)
                throw new InputException($"{path} has no trials to repeat, because the submission was not run; see labs check");
            if (result.Tests.CountBy(test => test.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } duplicate })
                throw new JsonException($"{PlainText.Line(duplicate, most: 100)} occurs more than once");
            return saved;
        }
        catch (FormatException error)
        {
            throw new InputException($"{path} is {error.Message}");
        }
        catch (JsonException error)
        {
            throw new InputException($"{path} is not a result of the schema {ResultFile.Schema}: {error.Message}");
        }
    }
}
