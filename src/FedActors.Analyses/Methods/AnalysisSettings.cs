namespace FedActors.Analyses.Methods;

/// <summary>
/// The settings in an analysis's section of the run file. Each setting is a list of strings; a single value is a one-element
/// list.
/// </summary>
public sealed class AnalysisSettings(IReadOnlyDictionary<string, IReadOnlyList<string>> values)
{
    internal IEnumerable<string> Names => values.Keys;

    internal AnalysisSettings With(string name, string value) =>
        new(new Dictionary<string, IReadOnlyList<string>>(values) { [name] = [value] });

    /// <summary>Whether the run file contains the setting.</summary>
    public bool Has(string name) => values.ContainsKey(name);

    /// <summary>Returns a setting as a list of strings, which is empty if the setting is absent.</summary>
    public IReadOnlyList<string> Texts(string name) => values.GetValueOrDefault(name, []);

    /// <summary>Returns a setting as a list of finite numbers, which is empty if the setting is absent.</summary>
    public IReadOnlyList<double> Numbers(string name) => [.. Texts(name).Select(text => ToNumber(name, text))];

    /// <summary>Returns a setting as a string. The setting is required if there is no fallback.</summary>
    public string Text(string name, string? fallback = null) => !Has(name) ? fallback ?? throw Missing(name)
        : values[name] is [var text] ? text : throw Wrong(name, $"expected one value, found {values[name].Count}.");

    /// <summary>Returns a setting as a finite number. The setting is required if there is no fallback.</summary>
    public double Number(string name, double? fallback = null) =>
        Has(name) ? ToNumber(name, Text(name)) : fallback ?? throw Missing(name);

    /// <summary>Returns a setting as an integer within the bounds. The setting is required if there is no fallback.</summary>
    public int WholeNumber(string name, int min, int max, int? fallback = null) =>
        Number(name, fallback) is var number && double.IsInteger(number) && number >= min && number <= max ? (int)number
        : throw Wrong(name, $"expected a whole number from {min} to {max}, found {number}.");

    /// <summary>Returns a setting as a Boolean. Accepts true, false, on, off, yes and no.</summary>
    public bool Flag(string name, bool fallback = false) => !Has(name) ? fallback : Text(name) switch
    {
        "true" or "on" or "yes" => true,
        "false" or "off" or "no" => false,
        var text => throw Wrong(name, $"expected true or false, found \"{text}\"."),
    };

    /// <summary>Returns a setting that must be one of the choices. The setting is required if there is no fallback.</summary>
    public string Choice(string name, IReadOnlyList<string> choices, string? fallback = null) =>
        !Has(name) && fallback is null ? throw Wrong(name, "this setting is required; choose one of "
            + $"{string.Join(", ", choices)}.")
        : Text(name, fallback) is var text && choices.Contains(text) ? text
        : throw Wrong(name, $"expected one of {string.Join(", ", choices)}, found \"{text}\".");

    private static double ToNumber(string name, string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
            ? number : throw Wrong(name, $"expected a number, found \"{text}\".");

    private static AnalysisException Missing(string name) => Wrong(name, "it is required.");

    private static AnalysisException Wrong(string name, string problem) => new(problem) { Setting = name };
}
