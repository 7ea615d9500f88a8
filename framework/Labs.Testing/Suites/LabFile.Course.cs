using System.Text.Json;

namespace Labs.Testing;

/// <content>Parses a <c>course.json</c> by the same rules.</content>
internal sealed partial class LabFile
{
    public static CourseSettings ReadCourse(string path) => Read(ReadText(path, "a course.json"), path, (file, root) => file.Course(root));

    private CourseSettings Course(JsonElement root)
    {
        Check(root, "", [], ["labs", "hints", "trialsOnPush", "withholdHidden"]);
        string[]? labs = Has(root, "labs") ? Items(root, "", "labs", ExistingLab) : null;
        if (labs is [])
            throw Wrong(root.GetProperty("labs"), "labs", "is empty", "list the labs that students get");
        return new CourseSettings
        {
            Labs = labs,
            Hints = Flag(root, "hints") ?? true,
            TrialsOnPush = Has(root, "trialsOnPush") ? Number(root, "", "trialsOnPush", 1, TrialsMax) : null,
            WithholdHidden = Flag(root, "withholdHidden") ?? false,
        };
    }

    private string ExistingLab(JsonElement value, string at)
    {
        string name = TextOf(value, at);
        return File.Exists(Path.Join(Path.GetDirectoryName(_path), name, Testing.Lab.FileName))
            ? name
            : throw Wrong(value, at, $"is {JsonSource.Show(value)}, but there is no such lab", "write the name of a lab's folder");
    }
}
