using System.Text.Json.Serialization;

namespace Labs.Grader.Submissions;

/// <summary>JSON types of the messages between the grader and the compiler process.</summary>
[JsonSerializable(typeof(CompilerRequest))]
[JsonSerializable(typeof(CompileReport))]
internal sealed partial class CompilerJson : JsonSerializerContext;
