using System.Text.Json;

namespace Shared.Networks;

/// <summary>A seed node or a node on a host of its own, with its log. It ends with this process at the latest.</summary>
internal sealed class RemoteProcess(NetworkNamespace host, string program, string kit, params IEnumerable<string> settings)
    : IDisposable
{
    private readonly WatchedProcess _process = new(host.Command(
        ["dotnet", program, "--kit", kit, "--with-parent", .. settings.SelectMany(setting => new[] { "--set", setting })]));

    public bool HasExited => _process.HasExited;

    public IEnumerable<string> Lines => _process.Lines;

    /// <summary>Returns the log's entries with any of the given event names.</summary>
    public IEnumerable<JsonElement> Events(params string[] names) => Lines.SelectMany(line => ReadEvents(line, names));

    public void Await(string name, Func<JsonElement, bool>? where = null) =>
        _process.AwaitLine(name, line => ReadEvents(line, name).Any(where ?? (_ => true)));

    public void Dispose() => _process.Dispose();

    /// <summary>Returns the line's entry if it has one of the event names, and otherwise nothing.</summary>
    private static JsonElement[] ReadEvents(string line, params string[] names)
    {
        if (line is not ['{', .., '}'])
        {
            return [];
        }

        JsonElement entry = JsonElement.Parse(line);
        return names.Contains(entry.GetProperty("event").GetString()) ? [entry] : [];
    }
}
