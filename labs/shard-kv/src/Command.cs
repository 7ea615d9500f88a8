namespace Labs.ShardKvLab;

/// <summary>A command of a clerk or a controller to a group. It goes through the group's log, so all servers execute it.</summary>
// TODO(A): derive a record for each kind of command, such as 'internal sealed record GetCommand(string Key) : Command;'.
// LabCodec.Encode(new GetCommand(key)) turns it into bytes, and LabCodec.Decode<Command>(bytes) returns the GetCommand.
internal abstract record Command;
