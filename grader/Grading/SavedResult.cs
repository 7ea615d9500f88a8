using System.Text;
using System.Text.Json;
using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>The result file of an earlier grading.</summary>
/// <param name="Path">The file's path, for messages.</param>
/// <param name="Json">The file's content as it is stored, including the members that <paramref name="Result"/> calculates itself.</param>
internal sealed record SavedResult(string Path, JsonElement Json, LabResult Result)
{
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <summary>Reads a result file.</summary>
    /// <exception cref="InputException">The file is not a result.</exception>
    public static SavedResult Read(UserPath path)
    {
        try
        {
            // An editor or PowerShell may have saved the file in another encoding.
            byte[] content = Encoding.UTF8.GetBytes(InputFile.ReadText(path));
            var result = ResultReader.Read(content);
            var saved = new SavedResult(path.Shown, JsonElement.Parse(content, Strict), result);
            if (result.Refusal is not null)
                throw new InputException($"{path} has no trials to repeat, because the submission was not run; see labs check");
            if (result.Tests.CountBy(test => test.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } twice })
                throw new JsonException($"{PlainText.Line(twice, most: 100)} occurs more than once");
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
