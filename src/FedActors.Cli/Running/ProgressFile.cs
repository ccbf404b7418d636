using System.Text.Json.Nodes;

namespace FedActors.Cli.Running;

/// <summary>
/// <c>--progress</c>: writes the lines of a report's rounds.jsonl during the run, each with the total number of rounds in
/// <c>rounds</c>.
/// </summary>
internal sealed class ProgressFile : IDisposable
{
    private readonly FileStream _file;
    private int _written;

    public ProgressFile(string path)
    {
        OutputPlace.RequireFile("--progress", path);
        _file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
    }

    public void Follow(RunLog log, int rounds) => log.Heard += (_, _) =>
    {
        try
        {
            for (; _written < log.Rows.Count; _written++)
            {
                JsonNode row = JsonNode.Parse(RunSummaryJson.Write(log.Rows[_written]))!;
                row["rounds"] = rounds;
                _file.Write(Encoding.UTF8.GetBytes($"{row.ToJsonString()}\n"));
            }
        }
        catch (IOException error)
        {
            // A failure to write progress must not stop training.
            _written = int.MaxValue;
            ErrorLine.Warn([$"--progress is no longer written: {error.Message}"]);
        }
    };

    public void Dispose() => _file.Dispose();
}
