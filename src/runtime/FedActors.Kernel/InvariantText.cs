namespace FedActors.Core;

/// <summary>Joins numbers in the invariant culture. The framework's Join always uses the current one.</summary>
internal static class InvariantText
{
    public static string Join<T>(string separator, IEnumerable<T> values) =>
        string.Join(separator, values.Select(value => $"{value}"));

    public static string Join<T>(char separator, IEnumerable<T> values) =>
        string.Join(separator, values.Select(value => $"{value}"));
}
