using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Shared.Networks;

/// <summary>A seed node or a node on a host of its own, with its log. It ends with this process at the latest.</summary>
internal sealed class RemoteProcess : IDisposable
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly Process _process;

    public RemoteProcess(NetworkNamespace host, string program, string kit, params IEnumerable<string> settings)
    {
        ProcessStartInfo start = host.Command(
            ["dotnet", program, "--kit", kit, "--with-parent", .. settings.SelectMany(setting => new[] { "--set", setting })]);
        start.RedirectStandardInput = start.RedirectStandardOutput = true;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
    }

    public bool HasExited => _process.HasExited;

    public IEnumerable<string> Lines => _lines;

    /// <summary>Returns the log's entries with any of the given event names.</summary>
    public IEnumerable<JsonElement> Events(params string[] names) => _lines.Where(line => line is ['{', .., '}'])
        .Select(line => JsonElement.Parse(line)).Where(entry => names.Contains(entry.GetProperty("event").GetString()));

    public void Await(string name, Func<JsonElement, bool>? where = null)
    {
        for (var waited = Stopwatch.StartNew(); !Events(name).Any(where ?? (_ => true)); Thread.Sleep(100))
        {
            if (HasExited || waited.Elapsed > TimeSpan.FromMinutes(2))
            {
                throw new TimeoutException($"The process has not logged '{name}':\n{string.Join('\n', _lines.TakeLast(15))}");
            }
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
