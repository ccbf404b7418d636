using System.Diagnostics;
using System.Text.Json;

namespace FedActors.Bench.Python;

/// <summary>A row of a benchmark that a Python script has measured.</summary>
internal sealed record ScriptFigure(string What, double? Value, string Unit, double? AtLeast, double? AtMost, string? Note)
{
    /// <summary>Returns the figures of each build. The script reports its progress on standard error.</summary>
    public static ScriptFigure[][] Measure(string folder, string name, string[] arguments)
    {
        string script = Path.Combine(AppContext.BaseDirectory, folder, name);
        var start = new ProcessStartInfo(ScriptFederation.Python, ["-B", script, .. arguments]) { RedirectStandardOutput = true };
        using Process python = Process.Start(start)!;
        string output = python.StandardOutput.ReadToEnd();
        python.WaitForExit();
        return python.ExitCode == 0
            ? JsonSerializer.Deserialize<ScriptFigure[][]>(output, JsonSerializerOptions.Web)!
            : throw new IOException($"{name} has failed; see its error above.");
    }
}
