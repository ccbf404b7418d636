using System.Text.Json.Nodes;

namespace FedActors.Cli.Running;

/// <summary>
/// Implements <c>--progress</c>: writes the lines of a report's rounds.jsonl during the run. Each line also has the total
/// number of rounds in its <c>rounds</c> property.
/// </summary>
internal sealed class ProgressFile : IDisposable
{
    private readonly FileStream _file;
    private int _written;
    private bool _hasFailed;

    public ProgressFile(string path)
    {
        OutputPlace.RequireFile("--progress", path);
        _file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
    }

    public void Follow(RunLog log, int rounds) => log.Heard += (_, _) => Guarded(() =>
    {
        for (; _written < log.Rows.Count; _written++)
        {
            Write(JsonNode.Parse(RunSummaryJson.Write(log.Rows[_written]))!, rounds);
        }
    });

    /// <summary>Writes a boosting iteration in the format of a round, omitting the properties that do not apply.</summary>
    public void Write(IterationReport report)
    {
        Guarded(() => Write(new JsonObject
        {
            ["round"] = report.Iteration, ["accuracy"] = report.Find("accuracy"),
            ["loss"] = report.ValidationLosses?[^1] ?? report.Find("loss"),
            ["measuredOn"] = report.ValidationLosses is not null ? "validation" : report.Metrics.Count > 0 ? "test" : null,
        }, report.IterationsMax));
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
    private void Guarded(Action write)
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
            ErrorLine.Warn([$"the --progress file can no longer be written: {error.Message}"]);
        }
    }
}
