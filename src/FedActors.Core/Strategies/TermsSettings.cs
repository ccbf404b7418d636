namespace FedActors.Core.Strategies;

/// <summary>
/// Reads a strategy's settings from a task. The task must contain exactly the settings that the strategy reads.
/// </summary>
internal sealed class TermsSettings(StrategyTerms terms, double? serverRate) : IStrategySettings
{
    private int _read;

    public double Number(string name, double fallback, double min, double max)
    {
        if (_read >= terms.Settings.Count || terms.Settings[_read].Name != name)
        {
            throw new ArgumentException($"The task's strategy {terms} lacks the setting {name}, or has it in another position; "
                + "the seed node may be running a different release.");
        }

        double value = terms.Settings[_read++].Value;
        return value >= min && value <= max
            ? value
            : throw new ArgumentException($"The task's strategy {terms} has {name} = {value:R}; expected {min:R} to {max:R}.");
    }

    public int Whole(string name, int fallback, int min, int max)
    {
        double value = Number(name, fallback, min, max);
        return value == Math.Floor(value)
            ? (int)value
            : throw new ArgumentException($"The task's strategy {terms} has {name} = {value:R}; expected a whole number.");
    }

    public bool Flag(string name, bool fallback) => Number(name, 0, 0, 1) != 0;

    /// <remarks>
    /// An empty list of patterns is omitted from the task, so that earlier releases can read tasks that use no patterns.
    /// </remarks>
    public IReadOnlyList<string> Patterns(string name, string sentence)
    {
        if (_read >= terms.Settings.Count || terms.Settings[_read] is not { Patterns: { } patterns } setting || setting.Name != name)
        {
            return [];
        }

        _read++;
        return patterns.Split(' ');
    }

    public double ServerRate(double fallback) => serverRate ?? fallback;

    /// <summary>Throws if the task contains a setting that the strategy did not read.</summary>
    public void End()
    {
        if (_read < terms.Settings.Count)
        {
            throw new ArgumentException($"The task's strategy {terms} has a setting {terms.Settings[_read].Name}, which this "
                + "release does not recognise.");
        }
    }
}

/// <summary>
/// Records the settings that a strategy reads, so that tasks can describe the strategy exactly as it was created.
/// </summary>
internal sealed class NotedSettings(IStrategySettings settings) : IStrategySettings
{
    private readonly List<StrategySetting> _noted = [];

    public IReadOnlyList<StrategySetting> Noted => _noted;

    public double Number(string name, double fallback, double min, double max) => Number(name, fallback, min, max, "");

    public double Number(string name, double fallback, double min, double max, string sentence)
    {
        double value = settings.Number(name, fallback, min, max, sentence);
        _noted.Add(new StrategySetting(name, value));
        return value;
    }

    public int Whole(string name, int fallback, int min, int max) => Whole(name, fallback, min, max, "");

    public int Whole(string name, int fallback, int min, int max, string sentence)
    {
        int value = settings.Whole(name, fallback, min, max, sentence);
        _noted.Add(new StrategySetting(name, value));
        return value;
    }

    public bool Flag(string name, bool fallback) => Flag(name, fallback, "");

    public bool Flag(string name, bool fallback, string sentence)
    {
        bool value = settings.Flag(name, fallback, sentence);
        _noted.Add(new StrategySetting(name, value ? 1 : 0));
        return value;
    }

    public IReadOnlyList<string> Patterns(string name, string sentence)
    {
        IReadOnlyList<string> patterns = settings.Patterns(name, sentence);
        if (patterns.Count > 0)
        {
            _noted.Add(new StrategySetting(name, 0) { Patterns = string.Join(' ', patterns) });
        }

        return patterns;
    }

    public double ServerRate(double fallback) => settings.ServerRate(fallback);
}
