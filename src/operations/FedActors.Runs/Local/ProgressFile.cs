using System.Text.Json.Nodes;

namespace FedActors.Runs.Local;

/// <summary>
/// Implements <c>--progress</c>: writes the lines of a report's rounds.jsonl during the run. Each line also has the total
/// number of rounds in its <c>rounds</c> property.
/// </summary>
internal sealed class ProgressFile : IDisposable
{
    private readonly FileStream _file;
    private readonly MessageSink _messages;
    private int _written;
    private bool _hasFailed;

    public ProgressFile(string path, MessageSink messages)
    {
        _messages = messages;
        OutputPlace.RequireFile("--progress", path);
        _file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
    }

    public void Follow(RunLog log, int rounds) => log.Heard += (_, _) => TryWrite(() =>
    {
        for (; _written < log.Rows.Count; _written++)
        {
            Write(JsonNode.Parse(RunSummaryJson.Write(log.Rows[_written]))!, rounds);
        }
    });

    /// <summary>Writes a boosting iteration in the format of a round, omitting the properties that do not apply.</summary>
    public void Write(IterationReport report)
    {
        var row = new JsonObject
        {
            ["round"] = report.Iteration,
            ["accuracy"] = report.Find("accuracy"),
            ["loss"] = report.ValidationLosses?[^1] ?? report.Find("loss"),
            ["measuredOn"] = report switch
            {
                { ValidationLosses: not null } => "validation",
                { Metrics.Count: > 0 } => "test",
                _ => null,
            },
        };
        TryWrite(() => Write(row, report.IterationsMax));
    }

    public void Dispose() => _file.Dispose();

    private void Write(JsonNode row, int rounds)
    {
        row["rounds"] = rounds;
        _file.Write(Encoding.UTF8.GetBytes($"{row.ToJsonString()}\n"));
    }

    /// <summary>
    /// Performs a write. If it fails, further writes to the file are disabled, because a progress error must not stop training.
    /// </summary>
    private void TryWrite(Action write)
    {
        try
        {
            if (!_hasFailed)
            {
                write();
            }
        }
        catch (IOException error)
        {
            _hasFailed = true;
            _messages.Warn($"the --progress file can no longer be written: {error.Message}");
        }
    }
}
