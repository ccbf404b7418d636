namespace FedActors.Analyses.Methods;

/// <summary>The settings in an analysis's section of the run's file. Each is a list of texts; a single value is a list of one.</summary>
public sealed class AnalysisSettings(IReadOnlyDictionary<string, IReadOnlyList<string>> values)
{
    internal IEnumerable<string> Names => values.Keys;

    /// <summary>Whether the file states the setting.</summary>
    public bool Has(string name) => values.ContainsKey(name);

    /// <summary>A list of texts; empty if it is not set.</summary>
    public IReadOnlyList<string> Texts(string name) => values.GetValueOrDefault(name, []);

    /// <summary>A list of finite numbers; empty if it is not set.</summary>
    public IReadOnlyList<double> Numbers(string name) => [.. Texts(name).Select(text => ToNumber(name, text))];

    /// <summary>A text. Without a fallback the setting is required.</summary>
    public string Text(string name, string? fallback = null) => !Has(name) ? fallback ?? throw Missing(name)
        : values[name] is [var text] ? text : throw Wrong(name, $"expected one value, found {values[name].Count}.");

    /// <summary>A finite number. Without a fallback the setting is required.</summary>
    public double Number(string name, double? fallback = null) =>
        Has(name) ? ToNumber(name, Text(name)) : fallback ?? throw Missing(name);

    /// <summary>A whole number within bounds. Without a fallback the setting is required.</summary>
    public int WholeNumber(string name, int min, int max, int? fallback = null) =>
        Number(name, fallback) is var number && double.IsInteger(number) && number >= min && number <= max ? (int)number
        : throw Wrong(name, $"expected a whole number from {min} to {max}, found {number}.");

    /// <summary>True or false, also as on, off, yes or no.</summary>
    public bool Flag(string name, bool fallback = false) => !Has(name) ? fallback : Text(name) switch
    {
        "true" or "on" or "yes" => true,
        "false" or "off" or "no" => false,
        var text => throw Wrong(name, $"expected true or false, found \"{text}\"."),
    };

    /// <summary>One of some words. Without a fallback the setting is required.</summary>
    public string Choice(string name, IReadOnlyList<string> choices, string? fallback = null) =>
        !Has(name) && fallback is null ? throw Wrong(name, $"it is required; choose one of {string.Join(", ", choices)}.")
        : Text(name, fallback) is var text && choices.Contains(text) ? text
        : throw Wrong(name, $"expected one of {string.Join(", ", choices)}, found \"{text}\".");

    private static double ToNumber(string name, string text) =>
        double.TryParse(text, NumberStyles.Float, provider: null, out double number) && double.IsFinite(number)
            ? number : throw Wrong(name, $"expected a number, found \"{text}\".");

    private static AnalysisException Missing(string name) => Wrong(name, "it is required.");

    private static AnalysisException Wrong(string name, string problem) => new(problem) { Setting = name };
}
