using System.Text.Json;

namespace FedActors.Sites.Guards;

/// <summary>Logs each change of a setting. It stores the values, so that it also finds changes between two starts.</summary>
internal sealed class SettingChangeLog(NodeOptions started, ILogger log)
{
    public const string Event = "settings";

    private readonly string _file = Path.Combine(started.State, "settings.json");
    private SettingValues _logged = new(started);

    public void LogChangesSinceLastRun()
    {
        SettingValues? stored = ReadStored();
        foreach (SettingChange change in _logged.ListChangesSince(stored ?? _logged))
        {
            Log(change, LogLevel.Information, " while the node was stopped");
        }

        if (stored?.ToJson() != _logged.ToJson())
        {
            Store();
        }
    }

    /// <summary>Returns the changes since the last call, which the caller must log.</summary>
    /// <param name="edited">The paths that differ in the file. Those without values to show are returned as names.</param>
    public SettingChange[] TakeChanges(NodeOptions fresh, IEnumerable<string> edited)
    {
        var values = new SettingValues(fresh);
        SettingChange[] shown = [.. values.ListChangesSince(_logged)];
        bool isStale = values.ToJson() != _logged.ToJson();
        _logged = values;
        if (isStale)
        {
            Store();
        }

        return [.. shown, .. edited.Except(shown.Select(change => change.Path)).Select(path => new SettingChange(path))];
    }

    /// <param name="effect">Continues the sentence "PATH changed".</param>
    public void Log(SettingChange change, LogLevel level, string effect)
    {
        string values = change.Before is null ? "" : $" (old value: {change.Before}; new value: {change.After})";
        log.Event(level, Event, SafeText.Line($"{change.Path} changed{effect}{values}"),
            ("setting", change.Path), ("old", change.Before), ("new", change.After));
    }

    private SettingValues? ReadStored()
    {
        try
        {
            return File.Exists(_file) ? SettingValues.Parse(DurableFile.ReadAllText(_file)) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            log.Event(LogLevel.Warning, Event,
                $"{_file} cannot be read, so it is unknown whether settings changed while the node was stopped: {error.Message}");
            return null;
        }
    }

    private void Store()
    {
        try
        {
            DurableFile.Replace(_file, _logged.ToJson());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Warning, Event,
                $"{_file} cannot be written, so the node's next start will compare with older settings: {error.Message}");
        }
    }
}
