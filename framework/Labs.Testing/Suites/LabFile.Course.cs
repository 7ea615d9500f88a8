using System.Text.Json;

namespace Labs.Testing;

/// <content>
/// <para>Parses <c>labs/course.json</c>, in which an instructor chooses which labs students get and how they are graded. All keys are
/// optional. This example hands out two labs, and grades only the stages (<i>parts</i>) A and B of the first:</para>
/// <code>{ "labs": ["raft", "kv-raft"], "dueParts": { "raft": ["A", "B"] } }</code>
/// <para>Names of labs and parts are checked against the lab folders beside the file. But students get a copy of the file, and may delete a
/// folder. So there are two entry points: <see cref="ReadCourse"/> validates everything, and <see cref="ReadDueParts"/> reads only what
/// grading needs.</para>
/// <para>The first mistake throws a <see cref="LabException"/>. A parameter <c>at</c> is a JSON path for its message, such as
/// <c>dueParts.raft</c>, and is empty for the root.</para>
/// <para>Add a new key to <see cref="CourseKeys"/>, to <see cref="Course"/> and to the table in <c>grader/recipes/course.md</c>. Then
/// run <c>DuePartsTests</c> and <c>HandoutSlipTests</c>.</para>
/// </content>
internal sealed partial class LabFile
{
    private static readonly string[] CourseKeys = ["labs", "hints", "trialsOnPush", "withholdHidden", "dueParts"];

    private string LabsFolder => Path.GetDirectoryName(_path)!;

    private string KnownLabsHint => $"the labs are {string.Join(", ", LabNames())}";

    public static CourseSettings ReadCourse(string path) =>
        Read(ReadText(path, "a course.json"), path, (file, root) => file.Course(root));

    /// <summary>Reads only <see cref="CourseSettings.DueParts"/>, without validating the values of the other keys.</summary>
    /// <remarks>Grading must still work after a student has deleted a lab's folder, which <see cref="ReadCourse"/> may reject.</remarks>
    public static Dictionary<string, string[]>? ReadDueParts(string path) => Read(ReadText(path, "a course.json"), path, (file, root) =>
    {
        file.Check(root, at: "", required: [], optional: CourseKeys);
        return file.DueParts(root);
    });

    private CourseSettings Course(JsonElement root)
    {
        // Rejects unknown and duplicate keys.
        Check(root, at: "", required: [], optional: CourseKeys);
        // Items reads the list under a key, and parses each element with the given function.
        string[]? labs = Has(root, "labs") ? Items(root, at: "", "labs", ExistingLab) : null;
        // Wrong creates the error "FILE, line N: labs is empty; list the labs ...".
        if (labs is [])
            throw Wrong(root.GetProperty("labs"), "labs", "is empty", "list the labs that students get");
        return new CourseSettings
        {
            Labs = labs,
            // Whether the students' copies of the labs' pages keep their hints.
            Hints = Flag(root, "hints") ?? true,
            // The trials per scenario when a student pushes to GitHub; null for as many as in a full grade.
            TrialsOnPush = Has(root, "trialsOnPush") ? Number(root, at: "", "trialsOnPush", min: 1, max: TrialsMax) : null,
            // Whether Gradescope withholds the results of the instructor's secret scenarios until the grades are published.
            WithholdHidden = Flag(root, "withholdHidden") ?? false,
            DueParts = DueParts(root),
        };
    }

    // Parses a value such as { "raft": ["A", "B"] }. Returns null if the key is absent, which means that all parts are due.
    private Dictionary<string, string[]>? DueParts(JsonElement root)
    {
        if (!root.TryGetProperty("dueParts", out var dueParts))
            return null;
        if (dueParts.ValueKind != JsonValueKind.Object)
            throw Wrong(dueParts, "dueParts", $"is {DescribeKind(dueParts)}", "write an object, such as { \"LAB\": [\"A\", \"B\"] }");
        return Members(dueParts, "dueParts").Where(lab => !IsListedButDeleted(root, lab.Name))
            .ToDictionary(lab => lab.Name, lab => DuePartsOf(dueParts, lab));
    }

    // Tells a deleted lab from a typo in "dueParts". If "labs" lists the name but the folder is gone, a student has probably deleted it,
    // and its entry is skipped. Without "labs", the two can't be told apart, so an unknown name is an error.
    // This is true only under ReadDueParts, because ReadCourse has already rejected a listed lab without a folder. ReadDueParts doesn't
    // validate "labs", hence the checks of its types.
    private bool IsListedButDeleted(JsonElement root, string lab)
    {
        if (!root.TryGetProperty("labs", out var listed) || listed.ValueKind != JsonValueKind.Array)
            return false;
        bool isListed = listed.EnumerateArray().Any(name => name.ValueKind == JsonValueKind.String && name.ValueEquals(lab));
        return isListed && !LabNames().Contains(lab);
    }

    // Returns one lab's due parts in the order of its lab.json, without duplicates.
    private string[] DuePartsOf(JsonElement dueParts, JsonProperty due)
    {
        string at = $"dueParts.{due.Name}";
        if (!LabNames().Contains(due.Name))
            throw Wrong(due.Value, at, "is not a lab", KnownLabsHint);
        if (due.Value.ValueKind != JsonValueKind.Array)
            throw Wrong(due.Value, at, $"is {DescribeKind(due.Value)}", "write a list, such as [\"A\", \"B\"]");
        if (due.Value.GetArrayLength() == 0)
            throw Wrong(due.Value, at, "is empty", "list the parts that are due, or remove it to grade all parts");

        var lab = Testing.Lab.Load(Path.Join(LabsFolder, due.Name, Testing.Lab.FileName));
        string[] listed = Items(dueParts, "dueParts", due.Name, (value, itemAt) => ExistingPart(value, itemAt, lab));
        return [.. lab.Parts.Select(part => part.Name).Intersect(listed)];
    }

    private string ExistingPart(JsonElement value, string at, Lab lab)
    {
        string[] parts = [.. lab.Parts.Select(part => part.Name)];
        string name = TextOf(value, at).ToUpperInvariant();
        if (parts.Contains(name))
            return name;
        string fix = $"its parts are {string.Join(", ", parts)}";
        throw Wrong(value, at, $"is {JsonSource.Show(value)}, but {lab.Name} has no such part", fix);
    }

    private string ExistingLab(JsonElement value, string at)
    {
        string name = TextOf(value, at);
        return File.Exists(Path.Join(LabsFolder, name, Testing.Lab.FileName))
            ? name
            : throw Wrong(value, at, $"is {JsonSource.Show(value)}, but there is no such lab", KnownLabsHint);
    }

    private IEnumerable<string> LabNames() => new DirectoryInfo(LabsFolder).EnumerateDirectories()
        .Where(folder => File.Exists(Path.Join(folder.FullName, Testing.Lab.FileName)))
        .Select(folder => folder.Name)
        .Order(StringComparer.Ordinal);
}
