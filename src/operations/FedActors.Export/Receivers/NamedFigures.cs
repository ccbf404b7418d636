namespace FedActors.Export.Receivers;

/// <summary>Converts a script's metric names to names that every receiver accepts.</summary>
internal static class NamedFigures
{
    private static readonly HashSet<string> Taken = new(
        ["accuracy", "loss", "seconds", RoundFigures.Updates, "stragglers", "vanished", "privacy_epsilon", "round", "rows"],
        StringComparer.OrdinalIgnoreCase);

    public static IEnumerable<Figure> Of(IEnumerable<KeyValuePair<string, double>>? metrics) =>
        (metrics ?? []).Select(metric => new Figure(NameOf(metric.Key), metric.Value));

    /// <summary>
    /// Returns the exported name of a metric. MLflow and OpenTelemetry allow only a few special characters, and MLflow's file
    /// store treats a slash as a path separator, so a slash becomes a dot. A name with any other disallowed character gets a
    /// hash suffix, so that names stay distinct.
    /// </summary>
    public static string NameOf(string label)
    {
        string name = string.Concat(label.Select(each => IsPlain(each) ? each : each == '/' ? '.' : '_'));
        bool isKept = label.All(each => IsPlain(each) || each == '/');
        name = isKept ? name : $"{name}_{Sha256Digest.Of(Encoding.UTF8.GetBytes(label)).ToString()[..6]}";
        return Taken.Contains(name) || name.StartsWith('.') || name.StartsWith("site_", StringComparison.Ordinal) ? $"metric_{name}" : name;
    }

    private static bool IsPlain(char each) => char.IsAsciiLetterOrDigit(each) || each is '_' or '-';
}
